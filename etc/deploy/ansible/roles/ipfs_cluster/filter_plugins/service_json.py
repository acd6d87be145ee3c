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

"""Puts variables of an inventory into service.json."""

import base64
import copy
import json

# Variables that begin so, and the section for what follows. Those of the role for IPFS Cluster are among them.
SECTIONS = {
    "ipfs_cluster_connection_manager_": ("cluster", "connection_manager"),
    "ipfs_cluster_raft_": ("consensus", "raft"),
    "ipfs_cluster_crdt_": ("consensus", "crdt"),
    "ipfs_cluster_restapi_": ("api", "restapi"),
    "ipfs_cluster_pinsvcapi_": ("api", "pinsvcapi"),
    "ipfs_cluster_ipfsproxy_": ("api", "ipfsproxy"),
    "ipfs_cluster_ipfshttp_": ("ipfs_connector", "ipfshttp"),
    "ipfs_cluster_embedded_": ("ipfs_connector", "embedded"),
    "ipfs_cluster_stateless_": ("pin_tracker", "stateless"),
    "ipfs_cluster_pubsubmon_": ("monitor", "pubsubmon"),
    "ipfs_cluster_informer_disk_": ("informer", "disk"),
    "ipfs_cluster_informer_tags_": ("informer", "tags"),
    "ipfs_cluster_allocator_balanced_": ("allocator", "balanced"),
    "ipfs_cluster_metrics_": ("observations", "metrics"),
    "ipfs_cluster_tracing_": ("observations", "tracing"),
    "ipfs_cluster_": ("cluster",),
}
# Where the older role has another name or form than service.json.
BATCHING = ("max_batch_size", "max_batch_age", "max_queue_size")
RENAMED = {
    "listen_multiaddresses": "listen_multiaddress",
    "pin_recover_internval": "pin_recover_interval",
}
# These decide who can reach and join a peer or its cluster, so an existing peer keeps its values whatever a new one gets.
KEPT = (
    ("cluster", "listen_multiaddress"),
    ("ipfs_connector", "embedded", "listen_multiaddresses"),
    ("cluster", "private"),
    ("ipfs_connector", "embedded", "swarm_key"),
    ("cluster", "peer_addresses"),
    ("cluster", "closed_until_joined"),
    ("consensus", "crdt", "trusted_peers"),
    ("consensus", "crdt", "admit_by_secret"),
    ("consensus", "crdt", "compaction_interval"),
    ("consensus", "raft", "trusted_peers"),
    ("consensus", "raft", "admit_by_secret"),
    ("api", "restapi", "cors_allowed_origins"),
    ("api", "restapi", "allowed_hosts"),
    ("api", "pinsvcapi", "allowed_hosts"),
    ("api", "ipfsproxy", "allowed_hosts"),
)
# The lists to which commands add items, and how to get the name of an item.
LISTS = {"disks": lambda item: item.split("=")[0].rstrip("/"), "features": lambda item: item.lstrip("+-")}
# What a peer has certainly recorded itself, for a first run that has no earlier declaration to compare with.
RECORDED = ("disks", "features", "next_secret", "previous_secret")


def files(defaults, variables, addresses, existing, last_declared, peerstore):
    """The new declaration, the new service.json and the folders of its disks.

    Whatever service.json has beyond the last declaration was recorded by the peer. It stays unless the inventory sets the same key.
    """
    declared = service_json(copy.deepcopy(defaults), copy.deepcopy(variables), addresses, existing, peerstore)
    current, last = json.loads(existing or "{}"), json.loads(last_declared or "{}")
    changes = [
        (path, value)
        for path, value in differences(last, current)
        # A component that the inventory has dropped takes its keys with it.
        if (last or path[-1] in RECORDED) and (find(declared, path[:-1]) or not find(last, path[:-1]) or path[-1] == "disks")
    ]
    service = copy.deepcopy(defaults)
    for path, value in changes:
        put(service, path, value)
    service = service_json(service, copy.deepcopy(variables), addresses, existing, peerstore)

    for path, value in changes:
        before, wanted = find(last, path), find(declared, path)
        if path[-1] in LISTS:
            put(service, path, merge_items(LISTS[path[-1]], before or [], value or [], wanted or []))
        elif path == ("cluster", "secret") and wanted == before:
            # The inventory has not heard of the rotation.
            put(service, path, value)
        elif path == ("cluster", "previous_secret") and not last and value == declared["cluster"]["secret"]:
            service["cluster"]["secret"] = current["cluster"]["secret"]
    disks = [LISTS["disks"](item) for store in service.get("datastore", {}).values() for item in store.get("disks") or []]
    return {"declared": declared, "service": service, "disks": disks}


def shared_secret(own, others):
    """The secret in a host's service.json, or for a host without one the secret on which all others agree; else empty.

    The files are in Base64, and empty for a host that has none.
    """
    files = [json.loads(base64.b64decode(file)) for file in ([own] if own else others) if file]
    secrets = {find(file, ("cluster",)).get("secret") or "" for file in files}
    return secrets.pop() if len(secrets) == 1 else ""


def differences(before, after, path=()):
    """The paths and values of the keys that `after` has added or changed."""
    for key, value in after.items():
        old = before.get(key)
        if isinstance(value, dict) and value:
            yield from differences(old if isinstance(old, dict) else {}, value, (*path, key))
        elif value != old:
            yield (*path, key), value


def put(document, path, value):
    """Sets a key, and adds the sections above it."""
    for part in path[:-1]:
        if not isinstance(document.get(part), dict):
            document[part] = {}
        document = document[part]
    document[path[-1]] = copy.deepcopy(value)


def merge_items(name, before, recorded, wanted):
    """Applies to the peer's list what the inventory has added, changed or removed since the last run."""
    items = {name(item): item for item in recorded if item in wanted or item not in before}
    items.update((name(item), item) for item in wanted if item not in before)
    return list(items.values())


def service_json(defaults, variables, addresses, existing, peerstore):
    """The defaults of a version, with what an inventory says. `existing` is the text of the host's service.json, or empty."""
    if existing:
        keep(defaults, json.loads(existing))
    else:
        # A joining peer takes the cluster's records only from these.
        defaults["cluster"]["peer_addresses"] = (peerstore or "").split()
    consensus = find(defaults, ("consensus", "crdt")) or find(defaults, ("consensus", "raft"))
    admits = consensus.pop("admit_by_secret", None)
    for name in sorted(variables, key=len, reverse=True):
        prefix = next(prefix for prefix in SECTIONS if name.startswith(prefix))
        section = find(defaults, SECTIONS[prefix])
        key, value = name[len(prefix) :], variables[name]
        key = RENAMED.get(key, key)
        if prefix == "ipfs_cluster_crdt_" and key in BATCHING:
            section = section.get("batching", {})
        elif key == "users":
            key, value = "basic_auth_credentials", {user["username"]: user["password"] for user in value or []}
        elif key == "headers" and isinstance(value, list):
            value = {header["Name"]: [header["Value"]] for header in value}
        if key in section or ("cluster", key) in KEPT or prefix != "ipfs_cluster_":
            section[key] = value
    if addresses:
        defaults["cluster"]["peer_addresses"] = addresses
    merge(defaults, variables.get("ipfs_cluster_settings") or {})
    if admits is not None:
        # An inventory that lists the trusted peers means no others.
        consensus.setdefault("admit_by_secret", admits and not consensus.get("trusted_peers"))
    return defaults


def find(document, path):
    """A section; an empty one, apart from the document, for a component that the peer does not have."""
    for part in path:
        document = document.get(part, {}) if isinstance(document, dict) else {}
    return document


def keep(defaults, existing):
    """Gives the keys of KEPT their existing values, and leaves out those that were left out."""
    for *path, key in KEPT:
        old, new = find(existing, path), find(defaults, path)
        if key in old:
            new[key] = old[key]
        elif old:
            new.pop(key, None)


def merge(into, settings):
    """Sets what is given and keeps the rest of each section."""
    for key, value in settings.items():
        if isinstance(value, dict) and isinstance(into.get(key), dict):
            merge(into[key], value)
        else:
            into[key] = value


class FilterModule:
    """What Ansible looks for."""

    def filters(self):
        """The names of the filters."""
        return {"ipfs_cluster_files": files, "ipfs_cluster_shared_secret": shared_secret}
