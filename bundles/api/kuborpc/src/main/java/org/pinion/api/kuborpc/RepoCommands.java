/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.List;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.flow.Cursor;

/** The node's repository. */
final class RepoCommands {
    private final EmbeddedNode node;

    RepoCommands(EmbeddedNode node) {
        this.node = node;
    }

    List<Command> commands() {
        return List.of(
                Command.of("repo/stat", this::stat, "size-only", "human"),
                Command.of("stats/repo", this::stat, "size-only", "human"),
                Command.of("repo/gc", this::collect, "stream-errors", "quiet", "silent"),
                Command.of("repo/verify", call -> VerifyCommands.repo(node, call)),
                Command.of(
                        "repo/version",
                        call -> Reply.single(call, PlainJson.object("Version", NodeCommands.REPO_VERSION))));
    }

    private void stat(KuboCall call) throws IOException {
        boolean sizeOnly = call.flag("size-only", false);
        RepoStat stat = EmbeddedNode.await(node.repo().stat(), call.deadline());
        Reply.single(
                call,
                PlainJson.object(
                        "RepoSize",
                        stat.repoBytes(),
                        "StorageMax",
                        stat.storageMaxBytes(),
                        "NumObjects",
                        sizeOnly ? 0 : Math.max(node.blocks().count(), 0),
                        "RepoPath",
                        "",
                        "Version",
                        sizeOnly ? "" : "fs-repo@" + NodeCommands.REPO_VERSION));
    }

    private void collect(KuboCall call) throws IOException {
        boolean streamErrors = call.flag("stream-errors", false);
        boolean silent = call.flag("silent", false);
        Reply.Values out = Reply.values(call);
        int failures = 0;
        boolean listed = false;
        String lastError = "";
        try (Cursor<RepoGc.Removed> removed = node.repo().collectGarbage()) {
            for (RepoGc.Removed one = removed.next(); one != null; one = removed.next()) {
                Cid cid = one.cid();
                if (!one.error().isEmpty()) {
                    failures++;
                    lastError = one.error();
                    if (streamErrors) {
                        out.put(PlainJson.object("Error", one.error()));
                    }
                } else if (cid != null && !silent) {
                    listed = true;
                    out.put(PlainJson.object("Key", PlainJson.object("/", cid.toString())));
                }
            }
        }
        if (failures > 0) {
            if (listed || streamErrors) {
                out.flush();
            }
            throw new KuboApiException("encountered " + failures + " errors during gc run: " + lastError);
        }
        out.flush();
    }
}
