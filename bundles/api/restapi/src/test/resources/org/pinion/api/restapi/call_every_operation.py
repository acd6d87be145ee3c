# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

"""Calls every operation of the generated package `pinion`. Arguments: the API's URL, two CIDs and a peer ID."""

import importlib
import io
import json
import pathlib
import sys

from pinion import Client, models
from pinion.types import File

url, one, two, peer = sys.argv[1:]
client = Client(url, headers={"Authorization": "Basic bWU6c2VjcmV0"}, httpx_args={"trust_env": False})
operations = {
    file.stem: importlib.import_module(f"pinion.api.{file.parent.name}.{file.stem}")
    for file in pathlib.Path("pinion/api").glob("*/[a-z]*.py")
}
called = set()


def call(operation, /, *path, **parameters):
    response = operations[operation].sync_detailed(*path, client=client, **parameters)
    assert response.status_code in (200, 204), (operation, response.content)
    called.add(operation)
    return response.parsed


def lines(model, text):
    return [model.from_dict(json.loads(line)) for line in (text or "").splitlines()]


def upload(text, name=None):
    return File(io.BytesIO(text.encode()), name)


meta = models.MetadataParameters.from_dict({"meta-kind": "example"})
assert call("pin", one, name="first", meta=meta).metadata["kind"] == "example"
assert call("pin", two, replication_min=1, replication_max=2).replication_factor_max == 2
assert {pin.cid for pin in lines(models.Pin, call("allocations"))} == {one, two}
assert [pin.name for pin in lines(models.Pin, call("allocations", meta=meta))] == ["first"]
assert len(lines(models.GlobalPinInfo, call("status_all", local=True))) == 2
assert call("allocation", one).name == "first"
assert [pin.name for pin in lines(models.Pin, call("object_pins", search="photos/"))] == ["photos/a.txt"]
assert call("object_status", name="photos/a.txt").cid == two
call("under_replicated")
assert lines(models.StorageReport, call("stored", one, wait=True))[-1].stored
for operation in ("status", "recover", "sync"):
    assert call(operation, one).cid == one
for operation in ("recover_all", "sync_all"):
    lines(models.GlobalPinInfo, call(operation))

exported = call("state_export")
assert len(lines(models.Pin, exported)) == 2
assert lines(models.Imported, call("state_import", body=upload(exported), dry_run=True))[-1].done
assert len(lines(models.Pin, call("state_backup"))) == 2
assert call("state_compact", dry_run=True).changes == 7
for operation in ("bulk_unpin", "bulk_pin"):
    results = lines(models.BulkResult, call(operation, body=upload(f'"{one}"\n{{"cid":"{two}"}}\n')))
    assert [result.pin.cid for result in results] == [one, two]
assert one in call("bulk_export")
assert call("unpin", one).cid == one
for space in ("ipfs", "ipns", "ipld"):
    assert call(f"pin_path_{space}", f"{one}/a/b").cid == call(f"unpin_path_{space}", f"{one}/a/b").cid

files = models.AddBody(file=[upload("one", "a.txt"), upload("two", "b.txt")])
assert [added.name for added in lines(models.AddedOutput, call("add", body=files))] == ["a.txt", "b.txt"]
assert call("add_lookup", body=models.AddLookupBody(upload="", peers=[], blocks=[one])).blocks[0].links == [one]

assert len(lines(models.ID, call("peers"))) == 2
assert call("peer_add", body=models.PeerAdd(peer)).id
assert lines(models.RemovalProgress, call("peer_remove", peer, progress=True))[-1].done
assert call("peers_recover", force=True).message == "recovered"
call("setting_differences", peer)
assert call("metrics", "freespace")
assert "event: peer_up" in call("events", after="0-0")
assert call("health") is None
for operation in (
    "id", "version", "repo_gc", "connection_graph", "alerts", "bandwidth", "components", "health_of_cluster", "raft",
    "metric_names", "get_token", "ready", "follower_template", "open_api", "commands", "who_am_i",
):
    assert call(operation) is not None, operation

assert called == set(operations), set(operations) - called
print(f"called {len(called)} operations")
