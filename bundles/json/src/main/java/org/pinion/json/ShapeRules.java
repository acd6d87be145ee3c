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

import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pinion.json.ClusterResponses.ClusterHealth;
import org.pinion.json.ClusterResponses.ErrorResponse;
import org.pinion.json.ClusterResponses.Readiness;
import org.pinion.json.ClusterResponses.Ready;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.RepoGc;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.owner.NotRestored;

/** Where the JSON of a record is not simply its components in snake case. The keys are those of IPFS Cluster. */
final class ShapeRules {

    private static final Map<Class<?>, ShapeRules> ALL = new HashMap<>();

    static {
        add(ErrorResponse.class, "Error");
        add(PeerInfo.class, "ID")
                .key("clusterPeerAddresses", "cluster_peers_addresses")
                .key("rpcProtocol", "rpc_protocol_version")
                .nullable("addresses", "cluster_peers", "cluster_peers_addresses", "ipfs")
                .optional("problems", "reachability")
                .about("problems", "The peer's problems; omitted if there are none")
                .about("reachability", "public, relayed or private, and the address; omitted if unknown");
        add(IpfsId.class, "IPFSID").optional("id").nullable("addresses");
        add(GlobalPinInfo.class, "").key("peers", "peer_map").nullable("allocations", "origins", "created", "metadata");
        add(PeerPinStatus.class, "")
                .key("ipfsAddresses", "ipfs_peer_addresses")
                .optional("ipfs_peer_id", "ipfs_peer_addresses")
                .nullable("timestamp");
        add(AddOutput.Added.class, "").nullable("cid").optional("bytes", "size", "allocations");
        add(Metric.class, "Metric").key("expireUnixNanos", "expire").key("receivedUnixNanos", "received_at");
        add(ConnectGraph.class, "ConnectGraph")
                .key("peernames", "id_to_peername")
                .key("trustLinks", "cluster_trust_links");
        add(Bandwidth.Usage.class, "BandwidthUsage")
                .key("totalInBytes", "total_in")
                .key("totalOutBytes", "total_out");
        add(RepoGc.class, "")
                .optional("error", "more", "held_back")
                .about("more", "Removed blocks that are not listed in keys")
                .about("held_back", "Recently added blocks that are kept because their pin may follow");
        add(RepoGc.Removed.class, "").key("cid", "key").nullable("key").optional("error");
        add(Components.Row.class, "Component");
        add(Readiness.class, "Readiness")
                .optional("reachability")
                .about("reachability", "Reachability on the networks cluster and ipfs; omitted if unknown");
        add(Ready.class, "Ready");
        add(Problem.class, "Problem");
        add(ClusterProblem.class, "ClusterProblem")
                .optional("until")
                .about("code", "A stable identifier")
                .about("text", "The problem and its remedy");
        add(ClusterHealth.class, "ClusterHealth")
                .about("problems", "Current problems, oldest first")
                .about("past", "Resolved problems, latest first");
        add(QuorumState.class, "Quorum").nullable("leader");
        add(QuorumState.Member.class, "")
                .key("last", "last_index")
                .key("applied", "applied_index")
                .key("snapshot", "snapshot_index");
        add(HistoryReport.class, "Compacted")
                .about("changes", "Batches of changes that are pruned")
                .about("marks", "Tombstones that are pruned")
                .about("bytes", "Their approximate size")
                .about("needs", "Peers that may still need them");
        add(PinsetImport.Progress.class, "Imported")
                .optional("not_restored")
                .about("expired", "Expired pins, which are not imported")
                .about("left_out", "Invalid lines that were skipped")
                .about("reasons", "The reasons for the first 100 skipped lines")
                .about("done", "Whether this is the result")
                .about(
                        "not_restored",
                        "The keys, versions and requests that have not returned, since the previous line");
        add(NotRestored.class, "")
                .key("isUpToRecords", "up_to_records")
                .about("up_to_records", "Whether an import of the records decides it again");
        add(FollowerTemplate.class, "FollowerTemplate")
                .key("json", "template")
                .about("template", "The text of the file")
                .about("warnings", "What to check before publishing it");
        add(SettingDifference.class, "SettingDifference")
                .about("here", "The value on this peer, as JSON; empty if it has none")
                .about("there", "The value on the other peer");
        add(ClusterResponses.BulkSummary.class, "BulkSummary")
                .about("left_out", "The failures that are CIDs in a field that has to be chosen")
                .about("incomplete", "Whether one failure is that the list lacks pages of an export")
                .about("path_pins", "Direct pins that were added or strengthened along listed paths")
                .about("fields", "The number of CIDs in each of the first 20 fields");
        add(PeerRemoval.Progress.class, "RemovalProgress").optional("notice");
    }

    private final String schemaName;
    private final Map<String, String> keys = new HashMap<>();
    private final Map<String, String> descriptions = new HashMap<>();
    private List<String> optional = List.of();
    private List<String> nullable = List.of();

    private ShapeRules(String schemaName) {
        this.schemaName = schemaName;
    }

    static ShapeRules of(Class<?> type) {
        return ALL.getOrDefault(type, new ShapeRules(""));
    }

    String schemaName() {
        return schemaName;
    }

    RecordShape.Field field(RecordComponent component) {
        String name = component.getName();
        String key = keys.getOrDefault(name, name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT));
        return new RecordShape.Field(
                key,
                component.getGenericType(),
                component.getAccessor(),
                optional.contains(key),
                nullable.contains(key),
                descriptions.getOrDefault(key, ""));
    }

    private static ShapeRules add(Class<? extends Record> type, String schemaName) {
        ShapeRules rules = new ShapeRules(schemaName);
        ALL.put(type, rules);
        return rules;
    }

    private ShapeRules key(String component, String key) {
        keys.put(component, key);
        return this;
    }

    private ShapeRules optional(String... fields) {
        optional = List.of(fields);
        return this;
    }

    private ShapeRules nullable(String... fields) {
        nullable = List.of(fields);
        return this;
    }

    private ShapeRules about(String key, String description) {
        descriptions.put(key, description);
        return this;
    }
}
