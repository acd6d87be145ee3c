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
package org.pinion.client;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.RepoGc;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;

/** Reads what is about the IPFS nodes, the traffic and the readiness of peers. */
final class NodeRecords {
    private static final int MAX_REMOVED = 200_000;

    private NodeRecords() {}

    static List<RepoGc> collected(JsonIn in) throws IOException {
        var it = new Object() {
            SortedMap<PeerId, RepoGc> peers = new TreeMap<>();
        };
        int[] count = {0};
        in.object(field -> {
            if (field.equals("peer_map")) {
                it.peers = in.byPeer(() -> repoGc(count, in));
            }
        });
        return List.copyOf(it.peers.values());
    }

    private static RepoGc repoGc(int[] count, JsonIn in) throws IOException {
        var it = new Object() {
            @Nullable
            PeerId peer;

            String name = "";
            List<RepoGc.Removed> keys = List.of();
            String error = "";
            long more;
        };
        in.object(field -> {
            switch (field) {
                case "peer" -> it.peer = in.peer();
                case "peername" -> it.name = in.text();
                case "keys" -> it.keys = keys(count, in);
                case "error" -> it.error = in.text();
                case "more" -> it.more = in.number();
                default -> {}
            }
        });
        return new RepoGc(ApiRecords.required(it.peer, "the peer"), it.name, it.keys, it.error, it.more);
    }

    /** The collection is done, however long its list is: what is too much is counted. */
    private static List<RepoGc.Removed> keys(int[] count, JsonIn in) throws IOException {
        int[] unnamed = {0};
        List<RepoGc.Removed> keys = in.list(() -> {
            RepoGc.Removed next = removed(in);
            if (++count[0] <= MAX_REMOVED) {
                return next;
            }
            unnamed[0]++;
            return null;
        });
        if (unnamed[0] > 0) {
            keys.add(new RepoGc.Removed(null, unnamed[0] + " more results, too many to be listed"));
        }
        return keys;
    }

    private static RepoGc.Removed removed(JsonIn in) throws IOException {
        var it = new Object() {
            @Nullable
            Cid key;

            String error = "";
        };
        in.object(field -> {
            switch (field) {
                case "key" -> it.key = in.cid();
                case "error" -> it.error = in.text();
                default -> {}
            }
        });
        return new RepoGc.Removed(it.key, it.error);
    }

    static SortedMap<String, Bandwidth> bandwidth(JsonIn in) throws IOException {
        SortedMap<String, Bandwidth> all = new TreeMap<>();
        in.exactObject(protocol -> all.put(protocol, traffic(in)));
        return all;
    }

    private static Bandwidth traffic(JsonIn in) throws IOException {
        long[] totals = new long[2];
        double[] rates = new double[2];
        in.object(field -> {
            switch (field) {
                case "total_in" -> totals[0] = in.number();
                case "total_out" -> totals[1] = in.number();
                case "rate_in" -> rates[0] = in.decimal();
                case "rate_out" -> rates[1] = in.decimal();
                default -> {}
            }
        });
        return new Bandwidth(totals[0], totals[1], rates[0], rates[1]);
    }

    static HistoryReport compacted(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<Long> changes = fields.number("changes");
        Supplier<Long> marks = fields.number("marks");
        Supplier<Long> bytes = fields.number("bytes");
        Supplier<List<HistoryReport.Need>> needs = fields.list("needs", () -> need(in));
        fields.read();
        return new HistoryReport(changes.get(), marks.get(), bytes.get(), needs.get());
    }

    private static HistoryReport.Need need(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<String> peer = fields.text("peer");
        Supplier<String> reason = fields.text("reason");
        fields.read();
        return new HistoryReport.Need(PeerId.parse(peer.get()), reason.get());
    }

    static QuorumState quorum(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<Long> term = fields.number("term");
        Supplier<String> leader = fields.text("leader");
        Supplier<List<QuorumState.Member>> members = fields.list("members", () -> member(in));
        fields.read();
        return new QuorumState(term.get(), leader.get().isEmpty() ? null : PeerId.parse(leader.get()), members.get());
    }

    private static QuorumState.@Nullable Member member(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> peer = fields.optional("peer", in::peer);
        Supplier<Long> last = fields.number("last_index");
        Supplier<Long> applied = fields.number("applied_index");
        Supplier<Long> snapshot = fields.number("snapshot_index");
        Supplier<Long> lag = fields.number("lag");
        Supplier<String> error = fields.text("error");
        fields.read();
        PeerId id = peer.get();
        return id == null
                ? null
                : new QuorumState.Member(id, last.get(), applied.get(), snapshot.get(), lag.get(), error.get());
    }

    static ClusterTroubles troubles(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<List<ClusterProblem>> problems = fields.list("problems", () -> trouble(in));
        Supplier<List<ClusterProblem>> past = fields.list("past", () -> trouble(in));
        fields.read();
        return new ClusterTroubles(problems.get(), past.get());
    }

    private static ClusterProblem trouble(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> peer = fields.optional("peer", in::peer);
        Supplier<String> peername = fields.text("peername");
        Supplier<String> code = fields.text("code");
        Supplier<String> text = fields.text("text");
        Supplier<@Nullable Instant> since = fields.optional("since", in::time);
        Supplier<@Nullable Instant> until = fields.optional("until", in::time);
        fields.read();
        PeerId id = ApiRecords.required(peer.get(), "the peer");
        Instant began = ApiRecords.required(since.get(), "since when");
        return new ClusterProblem(id, peername.get(), code.get(), text.get(), began, until.get());
    }

    static Readiness readiness(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<Boolean> ready = fields.bool("ready");
        Supplier<List<String>> missing = fields.list("missing", in::text);
        fields.read();
        return new Readiness(ready.get(), missing.get());
    }
}
