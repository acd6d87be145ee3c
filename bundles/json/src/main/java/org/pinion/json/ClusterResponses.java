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
package org.pinion.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.RepoGc;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;

/** The responses of built-in endpoints for which the spi has no record. Their JSON is a {@link RecordShape}. */
public final class ClusterResponses {

    /** A failure, with its HTTP status. */
    public record ErrorResponse(int code, String message) {}

    /** The response of {@code GET /health/ready}. */
    public record Ready(boolean ready, List<String> missing, List<Problem> problems) {}

    /** The response of {@code GET /health/components}. */
    public record Readiness(
            boolean ready, List<String> missing, List<Components.Row> components, Map<String, String> reachability) {}

    /** The response of {@code GET /health/cluster}. */
    public record ClusterHealth(List<ClusterProblem> problems, List<ClusterProblem> past) {}

    /** The response of {@code POST /ipfs/gc}. */
    public record GlobalRepoGc(Map<PeerId, RepoGc> peerMap) {

        /** The results in their order. */
        public static GlobalRepoGc of(List<RepoGc> results) {
            Map<PeerId, RepoGc> byPeer = new LinkedHashMap<>();
            results.forEach(result -> byPeer.put(result.peer(), result));
            return new GlobalRepoGc(byPeer);
        }
    }

    /** The counts of a bulk request so far. */
    public record BulkSummary(
            boolean done,
            long added,
            long changed,
            long unchanged,
            long removed,
            long skipped,
            long failed,
            long leftOut,
            boolean incomplete,
            long pathPins,
            Map<String, Long> skipReasons,
            Map<String, Long> fields,
            List<String> notes) {}

    private ClusterResponses() {}
}
