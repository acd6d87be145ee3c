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
package org.pinion.json.model.overview;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;
import org.pinion.json.model.jobs.PeerJobs;

/** The response of {@code GET /overview}. */
public record ClusterOverview(
        List<OverviewMember> members,

        @DocumentField("How many followers and untrusted peers are online")
        long followers,

        @DocumentField(
                value = "Bytes of new content that fit at the default replication; absent if no peer reports its space",
                optional = true)
        @Nullable
        Long usableBytes,

        OverviewPins pins,

        @DocumentField("The jobs that are running, paused or failing, by peer")
        List<PeerJobs> jobs,

        List<OverviewProblem> problems,
        @DocumentField("The screen that the command prints") String message,

        @DocumentField(
                value = "By bucket, what anybody may read or list over S3; absent if the peer does not run the buckets",
                optional = true)
        @Nullable
        Map<String, String> publicBuckets)
        implements Document {
    /** One member. Its space is in bytes, and absent if it reports none. */
    public record OverviewMember(
            PeerId peer,
            String peername,

            @DocumentField(choices = {"active", "draining", "retired", "removed"})
            String state,

            boolean online,
            @DocumentField(optional = true) @Nullable Instant offlineSince,
            @DocumentField(optional = true) @Nullable Long used,
            @DocumentField(optional = true) @Nullable Long capacity) {}

    /** The pin set and its copies. */
    public record OverviewPins(
            long total,

            @DocumentField("The pins that are short of copies")
            long underReplicated,

            @DocumentField("Those of them with fewer copies than replication_factor_min, or none")
            long belowMinimum,

            @DocumentField("Why the two counts are only lower bounds; empty if they are complete")
            String error) {}

    /** A current problem of one peer. */
    public record OverviewProblem(PeerId peer, String peername, String code, String text) {}
}
