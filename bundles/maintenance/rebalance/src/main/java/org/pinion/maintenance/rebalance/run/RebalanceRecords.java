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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.ThreadClock;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;

/**
 * The table {@code rebalance} of the cluster records; each value is lines of {@code key=value}. The request, the progress and
 * the stop have separate keys, so that the controlling peer's progress never overwrites a concurrent command. Any thread; blocks.
 */
public final class RebalanceRecords {
    /** The name of the table. */
    public static final String TABLE = "rebalance";

    private static final String REQUEST = "request";
    private static final String PROGRESS = "progress";
    private static final String STOP = "stop";
    private static final String PEERS = "peers";

    /** As many IDs as fit into a record. */
    private static final int MAX_PEERS = 1000;

    private static final int WRITE_TIMEOUT_SECONDS = 30;

    private final Part<ClusterRecords> records;

    RebalanceRecords(Part<ClusterRecords> records) {
        this.records = records;
    }

    /** The latest rebalance as far as its records have reached this peer. */
    RebalanceStatus read() {
        if (records.now() == null) {
            return RebalanceStatus.IDLE;
        }
        RebalanceStatus requested = RebalanceStatus.ofDocument(get(REQUEST));
        RebalanceStatus reported = RebalanceStatus.ofDocument(get(PROGRESS));
        RebalanceStatus status = reported.id().equals(requested.id()) ? reported : requested;
        boolean stopped = status.id().equals(get(STOP).get("id")) && status.state() != RebalanceStatus.State.DONE;
        return stopped ? status.with(RebalanceStatus.State.STOPPED, "") : status;
    }

    /** The peers that were present when the latest rebalance was requested. */
    List<PeerId> expectedPeers() {
        return Arrays.stream(get(REQUEST).getOrDefault(PEERS, "").split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(PeerId::parse)
                .toList();
    }

    RebalanceStatus request(Instant now, boolean automatic, Collection<PeerId> peers) {
        RebalanceStatus status = new RebalanceStatus(
                UUID.randomUUID().toString(),
                now.truncatedTo(ChronoUnit.SECONDS),
                automatic,
                RebalanceStatus.State.RUNNING,
                "planning",
                RebalanceStatus.Progress.NONE);
        Map<String, Object> document = status.toDocument();
        document.put(
                PEERS, peers.stream().limit(MAX_PEERS).map(PeerId::toString).collect(Collectors.joining(",")));
        put(REQUEST, document);
        return status;
    }

    void report(RebalanceStatus status) {
        put(PROGRESS, status.toDocument());
    }

    void stop(String id) {
        put(STOP, Map.of("id", id));
    }

    /** Fails with the reason if this peer cannot write records. */
    void checkWritable() {
        ClusterRecords current = records.now();
        Optional<String> obstacle = current == null
                ? Optional.of("the consensus component is not running or does not provide them")
                : current.unavailable();
        if (obstacle.isPresent()) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, "a rebalance needs cluster records: " + obstacle.get());
        }
    }

    private Map<String, String> get(String key) {
        Map<String, String> fields = new HashMap<>();
        records.get()
                .get(TABLE, key)
                .ifPresent(value -> new String(value, StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> line.split("=", 2))
                        .filter(field -> field.length == 2)
                        .forEach(field -> fields.put(field[0], field[1])));
        return fields;
    }

    private void put(String key, Map<String, Object> fields) {
        StringBuilder lines = new StringBuilder();
        fields.forEach(
                (name, value) -> lines.append(name).append('=').append(value).append('\n'));
        try {
            ThreadClock.current()
                    .get(
                            records.get()
                                    .put(TABLE, key, lines.toString().getBytes(StandardCharsets.UTF_8))
                                    .toCompletableFuture(),
                            Duration.ofSeconds(WRITE_TIMEOUT_SECONDS));
        } catch (ExecutionException failed) {
            throw ClusterException.of(failed);
        } catch (TimeoutException slow) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the record " + TABLE + "/" + key + " was not written within " + WRITE_TIMEOUT_SECONDS
                            + " s, but may still be; check `rebalance status`",
                    slow);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while writing a record", interrupted);
        }
    }
}
