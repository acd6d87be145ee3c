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
package org.pinion.maintenance.rebalance.run;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The table {@code rebalance} of the cluster records; each value is lines of {@code key=value}. The request, the progress and
 * the stop have separate keys, so that the controlling peer's progress never overwrites a concurrent command. Any thread; blocks.
 */
public final class RebalanceRecords {
    private static final Table<Map<String, Object>> TABLE = Table.of(
                    "rebalance", RowCodec.text(RebalanceRecords::encode, (key, text) -> decode(text)))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, false));

    private static final String REQUEST = "request";
    private static final String PROGRESS = "progress";
    private static final String STOP = "stop";
    private static final String PEERS = "peers";

    /** As many IDs as fit into a record. */
    private static final int MAX_PEERS = 1000;

    final TableRows<Map<String, Object>> rows;

    RebalanceRecords(Parts parts) {
        rows = TABLE.open(parts);
    }

    /** The latest rebalance as far as its records have reached this peer. */
    Rebalance read() {
        if (!rows.isReadable()) {
            return Rebalance.IDLE;
        }
        Rebalance requested = Rebalance.ofDocument(get(REQUEST));
        Rebalance reported = Rebalance.ofDocument(get(PROGRESS));
        Rebalance status = reported.id().equals(requested.id()) ? reported : requested;
        boolean stopped = status.id().equals(get(STOP).get("id")) && status.state() != Rebalance.State.DONE;
        return stopped ? status.with(Rebalance.State.STOPPED, "") : status;
    }

    /** The peers that were present when the latest rebalance was requested. */
    List<PeerId> expectedPeers() {
        return Arrays.stream(get(REQUEST).getOrDefault(PEERS, "").toString().split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(PeerId::parse)
                .toList();
    }

    Rebalance request(Instant now, boolean automatic, Collection<PeerId> peers) {
        Rebalance status = new Rebalance(
                UUID.randomUUID().toString(),
                now.truncatedTo(ChronoUnit.SECONDS),
                automatic,
                Rebalance.State.RUNNING,
                "planning",
                Rebalance.Progress.NONE);
        Map<String, Object> document = fields(status);
        document.put(
                PEERS, peers.stream().limit(MAX_PEERS).map(PeerId::toString).collect(Collectors.joining(",")));
        rows.put(REQUEST, document);
        return status;
    }

    void report(Rebalance status) {
        rows.put(PROGRESS, fields(status));
    }

    private static Map<String, Object> fields(Rebalance status) {
        Map<String, Object> fields = new LinkedHashMap<>(Documents.toMap(status.document(null)));
        fields.remove("message");
        return fields;
    }

    void stop(String id) {
        rows.put(STOP, Map.of("id", id));
    }

    /** Fails with the reason if this peer cannot write records. */
    void checkWritable() {
        Optional<String> obstacle = rows.unwritable();
        if (obstacle.isPresent()) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, "a rebalance needs cluster records: " + obstacle.get());
        }
    }

    private Map<String, Object> get(String key) {
        return rows.get(key).orElse(Map.of());
    }

    private static Map<String, Object> decode(String text) {
        Map<String, Object> fields = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(field -> field.length == 2)
                .forEach(field -> fields.put(field[0], field[1]));
        return fields;
    }

    private static String encode(Map<String, Object> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
