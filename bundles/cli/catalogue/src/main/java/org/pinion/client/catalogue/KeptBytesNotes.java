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
package org.pinion.client.catalogue;

import java.util.List;
import org.pinion.client.ApiException;
import org.pinion.json.model.gc.PeerKeptBytes;
import org.pinion.json.model.overview.ClusterOverview;
import org.pinion.spi.RepoGc;

/** Shows what a garbage collection has kept. It uses standard error, because scripts read the reference's format from standard output. */
final class KeptBytesNotes {
    private static final int NOT_IMPLEMENTED = 501;

    private KeptBytesNotes() {}

    /**
     * Prints nothing if no peer keeps anything.
     *
     * @return the names of the members that are not among the results, because they are offline
     */
    static List<String> print(CommandRun run, boolean local, List<RepoGc> results) {
        try {
            List<PeerKeptBytes> rows = run.client().usage().kept(local);
            rows.stream()
                    .filter(row -> !row.kind().equals(PeerKeptBytes.NONE))
                    .flatMap(row -> row.message().lines())
                    .forEach(run::note);
            List<PeerKeptBytes> skipped = rows.stream()
                    .filter(row ->
                            results.stream().noneMatch(result -> row.peer().equals(result.peer())))
                    .toList();
            return withoutFollowers(run, skipped).stream()
                    .map(PeerKeptBytes::peername)
                    .toList();
        } catch (ApiException e) {
            // A peer of IPFS Cluster has no such list, and its own results are all that it knows.
            if (!local && e.code() != NOT_IMPLEMENTED) {
                throw run.partial("it is unknown whether all members have collected their garbage: " + e.getMessage()
                        + "; run this command again");
            }
            run.note("The peers may keep unpinned content: " + e.getMessage());
            return List.of();
        }
    }

    /** Only its volunteer collects a follower's garbage, so leaving it out is no failure. A peer of unknown role stays. */
    private static List<PeerKeptBytes> withoutFollowers(CommandRun run, List<PeerKeptBytes> skipped) {
        if (skipped.isEmpty()) {
            return skipped;
        }
        try {
            ClusterOverview cluster = run.client().overview();
            return skipped.stream()
                    .filter(row -> cluster.followers() == 0
                            || cluster.members().stream()
                                    .anyMatch(member -> member.peer().equals(row.peer())))
                    .toList();
        } catch (ApiException e) {
            return skipped;
        }
    }
}
