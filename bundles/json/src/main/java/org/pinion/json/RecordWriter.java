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

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.RepoGc;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.owner.NotRestored;

/**
 * Writes the records other than pins that both the REST API and {@code ipfs-cluster-ctl --enc json} print, each as one
 * object, with the keys, the order and the empty values of IPFS Cluster. Not thread-safe.
 */
public final class RecordWriter {
    private final ValueWriter values;

    /**
     * Creates a writer for generators of {@link GoJson}.
     *
     * @param offsets gives the UTC offset in which a time is written
     */
    public RecordWriter(Function<Instant, ZoneOffset> offsets) {
        this.values = new ValueWriter(offsets);
    }

    /** Writes an error with its HTTP status. */
    public static void error(JsonGenerator out, int code, String message) throws IOException {
        out.writeStartObject();
        out.writeNumberField("code", code);
        out.writeStringField("message", GoJson.wellFormed(message));
        out.writeEndObject();
    }

    /** Writes a peer's identity. A peer that could not be reached has null in place of its lists. */
    public static void peer(JsonGenerator out, PeerInfo info) throws IOException {
        IpfsId ipfs = info.ipfs();
        PeerId ipfsId = ipfs == null ? null : ipfs.id();
        boolean failed = ipfs == null && !info.error().isEmpty();
        out.writeStartObject();
        out.writeStringField("id", info.id().toString());
        strings(out, "addresses", info.addresses(), failed);
        strings(out, "cluster_peers", info.clusterPeers(), failed);
        strings(out, "cluster_peers_addresses", info.clusterPeerAddresses(), failed);
        out.writeStringField("version", info.version());
        out.writeStringField("commit", info.commit());
        out.writeStringField("rpc_protocol_version", info.rpcProtocol());
        out.writeStringField("error", GoJson.wellFormed(info.error()));
        out.writeObjectFieldStart("ipfs");
        optional(out, "id", ipfsId == null ? "" : ipfsId.toString());
        strings(out, "addresses", ipfs == null ? List.of() : ipfs.addresses(), ipfsId == null);
        out.writeStringField("error", GoJson.wellFormed(ipfs == null ? "" : ipfs.error()));
        out.writeEndObject();
        out.writeStringField("peername", GoJson.wellFormed(info.peername()));
        if (!info.problems().isEmpty()) {
            strings(out, "problems", info.problems(), false);
        }
        optional(out, "reachability", info.reachability());
        out.writeEndObject();
    }

    /** Writes a metric. */
    public static void metric(JsonGenerator out, Metric metric) throws IOException {
        out.writeStartObject();
        metricFields(out, metric);
        out.writeEndObject();
    }

    /** Writes an alert: its metric's fields and the time when it was triggered. */
    public void alert(JsonGenerator out, Alert alert) throws IOException {
        out.writeStartObject();
        metricFields(out, alert.metric());
        out.writeFieldName("triggered_at");
        values.time(out, alert.triggeredAt());
        out.writeEndObject();
    }

    private static void metricFields(JsonGenerator out, Metric metric) throws IOException {
        out.writeStringField("name", GoJson.wellFormed(metric.name()));
        out.writeStringField("peer", metric.peer().toString());
        out.writeStringField("value", GoJson.wellFormed(metric.value()));
        out.writeNumberField("expire", metric.expireUnixNanos());
        out.writeBooleanField("valid", metric.valid());
        out.writeNumberField("weight", metric.weight());
        out.writeBooleanField("partitionable", metric.partitionable());
        out.writeNumberField("received_at", metric.receivedUnixNanos());
    }

    /** Writes the Raft term, the leader and each member's position in the log. */
    public static void quorum(JsonGenerator out, QuorumState state) throws IOException {
        PeerId leader = state.leader();
        out.writeStartObject();
        out.writeNumberField("term", state.term());
        out.writeStringField("leader", leader == null ? "" : leader.toString());
        out.writeArrayFieldStart("members");
        for (QuorumState.Member member : state.members()) {
            out.writeStartObject();
            out.writeStringField("peer", member.peer().toString());
            out.writeNumberField("last_index", member.last());
            out.writeNumberField("applied_index", member.applied());
            out.writeNumberField("snapshot_index", member.snapshot());
            out.writeNumberField("lag", member.lag());
            out.writeStringField("error", GoJson.wellFormed(member.error()));
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    /** Writes a problem of one peer, with its times in UTC. */
    public static void problem(JsonGenerator out, ClusterProblem problem) throws IOException {
        Instant until = problem.until();
        out.writeStartObject();
        out.writeStringField("peer", problem.peer().toString());
        out.writeStringField("peername", GoJson.wellFormed(problem.peername()));
        out.writeStringField("code", problem.code());
        out.writeStringField("text", GoJson.wellFormed(problem.text()));
        out.writeStringField("since", Rfc3339.format(problem.since(), ZoneOffset.UTC));
        optional(out, "until", until == null ? "" : Rfc3339.format(until, ZoneOffset.UTC));
        out.writeEndObject();
    }

    /** Writes a setting that differs between two peers. */
    public static void difference(JsonGenerator out, SettingDifference difference) throws IOException {
        out.writeStartObject();
        out.writeStringField("key", GoJson.wellFormed(difference.key()));
        out.writeStringField("here", GoJson.wellFormed(difference.here()));
        out.writeStringField("there", GoJson.wellFormed(difference.there()));
        out.writeEndObject();
    }

    /** Writes the progress of an import of pins. */
    public static void imported(JsonGenerator out, PinsetImport.Progress progress) throws IOException {
        out.writeStartObject();
        out.writeNumberField("added", progress.added());
        out.writeNumberField("changed", progress.changed());
        out.writeNumberField("unchanged", progress.unchanged());
        out.writeNumberField("removed", progress.removed());
        out.writeNumberField("expired", progress.expired());
        out.writeNumberField("left_out", progress.leftOut());
        strings(out, "reasons", progress.reasons(), false);
        out.writeBooleanField("done", progress.done());
        if (!progress.notRestored().isEmpty()) {
            out.writeArrayFieldStart("not_restored");
            for (NotRestored missing : progress.notRestored()) {
                out.writeStartObject();
                out.writeStringField("label", missing.label());
                out.writeStringField("reason", missing.reason());
                out.writeBooleanField("up_to_records", missing.isUpToRecords());
                out.writeEndObject();
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    /** Writes what a compaction pruned, or would prune. */
    public static void compacted(JsonGenerator out, HistoryReport report) throws IOException {
        out.writeStartObject();
        out.writeNumberField("changes", report.changes());
        out.writeNumberField("marks", report.marks());
        out.writeNumberField("bytes", report.bytes());
        out.writeArrayFieldStart("needs");
        for (HistoryReport.Need need : report.needs()) {
            out.writeStartObject();
            out.writeStringField("peer", need.peer().toString());
            out.writeStringField("reason", GoJson.wellFormed(need.reason()));
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    /** Writes the results of a garbage collection, by peer. */
    public void collected(JsonGenerator out, List<RepoGc> results) throws IOException {
        out.writeStartObject();
        out.writeObjectFieldStart("peer_map");
        for (RepoGc result : results) {
            out.writeObjectFieldStart(result.peer().toString());
            out.writeStringField("peer", result.peer().toString());
            out.writeStringField("peername", GoJson.wellFormed(result.peername()));
            out.writeArrayFieldStart("keys");
            for (RepoGc.Removed removed : result.keys()) {
                out.writeStartObject();
                out.writeFieldName("key");
                values.cid(out, removed.cid());
                optional(out, "error", removed.error());
                out.writeEndObject();
            }
            out.writeEndArray();
            optional(out, "error", result.error());
            optional(out, "more", result.more());
            optional(out, "held_back", result.heldBack());
            out.writeEndObject();
        }
        out.writeEndObject();
        out.writeEndObject();
    }

    /** Writes one entry of the output of an add. */
    public void added(JsonGenerator out, AddOutput.Added entry) throws IOException {
        added(out, entry, false);
    }

    /** The same, for a root that a merge may have found in the pin set. */
    public void added(JsonGenerator out, AddOutput.Added entry, boolean alreadyPinned) throws IOException {
        added(out, entry, alreadyPinned, Map.of());
    }

    /** The same, with the former values of the options that the add has replaced. */
    public void added(JsonGenerator out, AddOutput.Added entry, boolean alreadyPinned, Map<String, String> replaced)
            throws IOException {
        startAdded(out, entry);
        if (alreadyPinned) {
            out.writeBooleanField("already_pinned", true);
        }
        PinJsonWriter.replacedField(out, replaced);
        out.writeEndObject();
    }

    /** The same, for a root that has become a version of its name, such as {@code v2}. */
    public void addedVersion(JsonGenerator out, AddOutput.Added root, String version, String message)
            throws IOException {
        startAdded(out, root);
        optional(out, "version", version);
        optional(out, "message", message);
        out.writeEndObject();
    }

    private void startAdded(JsonGenerator out, AddOutput.Added entry) throws IOException {
        out.writeStartObject();
        out.writeStringField("name", GoJson.wellFormed(entry.name()));
        out.writeFieldName("cid");
        values.cid(out, entry.cid());
        optional(out, "bytes", entry.bytes());
        optional(out, "size", entry.size());
        if (!entry.allocations().isEmpty()) {
            out.writeFieldName("allocations");
            values.peers(out, entry.allocations(), false);
        }
    }

    private static void strings(JsonGenerator out, String key, List<?> texts, boolean nullIfEmpty) throws IOException {
        out.writeFieldName(key);
        ValueWriter.strings(out, texts, nullIfEmpty);
    }

    private static void optional(JsonGenerator out, String key, String text) throws IOException {
        if (!text.isEmpty()) {
            out.writeStringField(key, GoJson.wellFormed(text));
        }
    }

    private static void optional(JsonGenerator out, String key, long unsigned) throws IOException {
        if (unsigned != 0) {
            out.writeFieldName(key);
            ValueWriter.unsigned(out, unsigned);
        }
    }
}
