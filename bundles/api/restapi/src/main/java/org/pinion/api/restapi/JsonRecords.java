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
package org.pinion.api.restapi;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PinForm;
import org.pinion.json.RecordWriter;
import org.pinion.json.Rfc3339;
import org.pinion.spi.Alert;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.cluster.internal.Components.Row;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;

/** The records of the cluster as the reference's JSON objects, fields in its order. */
final class JsonRecords {
    private JsonRecords() {}

    static void error(JsonBuffer out, int code, String message) {
        out.value(json -> RecordWriter.error(json, code, message));
    }

    static void version(JsonBuffer out, String version) {
        out.raw("{\"version\":").string(version).raw('}');
    }

    /** What the reference calls ID. */
    static void peer(JsonBuffer out, PeerInfo info) {
        out.value(json -> RecordWriter.peer(json, info));
    }

    /**
     * A pin.
     *
     * @param submitted whether it is the answer to a pin call, which has other empty values than one read from the state
     */
    static void pin(JsonBuffer out, Pin pin, boolean submitted) {
        out.value(json -> out.pins().pin(json, pin, submitted ? PinForm.SUBMITTED : PinForm.STORED));
    }

    static void status(JsonBuffer out, GlobalPinInfo info) {
        out.value(json -> out.pins().status(json, info));
    }

    static void metric(JsonBuffer out, Metric metric) {
        out.value(json -> RecordWriter.metric(json, metric));
    }

    static void alert(JsonBuffer out, Alert alert) {
        out.value(json -> out.records().alert(json, alert));
    }

    static void graph(JsonBuffer out, ConnectGraph graph) {
        out.raw("{\"cluster_id\":").quoted(graph.clusterId().toString());
        out.raw(",\"id_to_peername\":").object(graph.peernames(), JsonBuffer::string);
        out.raw(",\"ipfs_links\":").object(graph.ipfsLinks(), JsonRecords::peers);
        out.raw(",\"cluster_links\":").object(graph.clusterLinks(), JsonRecords::peers);
        out.raw(",\"cluster_trust_links\":").object(graph.trustLinks(), JsonBuffer::bool);
        out.raw(",\"cluster_to_ipfs\":").object(graph.clusterToIpfs(), JsonBuffer::peer);
        out.raw('}');
    }

    static void component(JsonBuffer out, Row row) {
        out.raw("{\"type\":").string(row.type());
        out.raw(",\"implementation\":").string(row.implementation());
        out.raw(",\"bundle\":").string(row.bundle());
        out.raw(",\"bundle_id\":").number(row.bundleId());
        out.raw(",\"state\":").quoted(row.state().name().toLowerCase(Locale.ROOT));
        out.raw(",\"since\":").quoted(Rfc3339.format(row.since(), ZoneOffset.UTC));
        out.raw(",\"reason\":").string(row.reason()).raw('}');
    }

    static void quorum(JsonBuffer out, QuorumState state) {
        out.value(json -> RecordWriter.quorum(json, state));
    }

    static void problem(JsonBuffer out, Problem problem) {
        out.raw("{\"code\":").quoted(problem.code());
        out.raw(",\"text\":").string(problem.text());
        out.raw(",\"since\":")
                .quoted(Rfc3339.format(problem.since(), ZoneOffset.UTC))
                .raw('}');
    }

    static void problem(JsonBuffer out, ClusterProblem problem) {
        out.value(json -> RecordWriter.problem(json, problem));
    }

    static void differences(JsonBuffer out, List<SettingDifference> differences) {
        out.array(differences, (to, difference) -> to.value(json -> RecordWriter.difference(json, difference)));
    }

    static void imported(JsonBuffer out, PinsetImport.Progress progress) {
        out.value(json -> RecordWriter.imported(json, progress));
    }

    static void compacted(JsonBuffer out, HistoryReport report) {
        out.value(json -> RecordWriter.compacted(json, report));
    }

    static void bandwidth(JsonBuffer out, @Nullable Map<String, Bandwidth.Usage> byProtocol) {
        if (byProtocol == null) {
            out.raw("null");
        } else {
            out.object(byProtocol, JsonRecords::usage);
        }
    }

    private static void usage(JsonBuffer out, Bandwidth.Usage usage) {
        out.raw("{\"total_in\":").number(usage.totalInBytes());
        out.raw(",\"total_out\":").number(usage.totalOutBytes());
        out.raw(",\"rate_in\":").raw(rate(usage.rateIn()));
        out.raw(",\"rate_out\":").raw(rate(usage.rateOut())).raw('}');
    }

    private static String rate(double bytesPerSecond) {
        return new BigDecimal(bytesPerSecond, new MathContext(6))
                .setScale(6, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    static void repoGc(JsonBuffer out, List<RepoGc> results) {
        out.value(json -> out.records().collected(json, results));
    }

    static void names(JsonBuffer out, Collection<String> names) {
        out.array(names, JsonBuffer::string);
    }

    private static void peers(JsonBuffer out, List<PeerId> peers) {
        out.array(peers, JsonBuffer::peer);
    }
}
