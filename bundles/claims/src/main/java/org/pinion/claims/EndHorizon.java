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
package org.pinion.claims;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashReach;
import org.pinion.toolkit.internal.TrashRetention;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Decides how long ended claims are kept. It remembers the retention of each member, so that one which is offline, or whose trash is stopped,
 * still counts. Thread-safe; blocks on the disk.
 *
 * @spec bundles/claims/README.md "How long an end is kept"
 */
final class EndHorizon implements TrashReach {
    private static final SingleRow<Retentions> ROW = SingleRow.derived(
            Space.META,
            "ledger/retentions",
            Documents.columnCodec(Retentions.class),
            "the last known retention of each member's trash");

    private static final String THIS_PEER = "self";
    private static final Duration ASK_INTERVAL = Duration.ofMinutes(10);

    /** The milliseconds by the peer's ID. */
    record Retentions(Map<String, Long> millis) {}

    private final Executors executors;
    private final Part<Datastore> store;
    private final Part<TrashRetention> trash;
    private final Part<PeerNames> names;
    private final Queries queries;
    private final ClockHistory clock;
    private final Map<String, Long> retentions = new ConcurrentHashMap<>();
    private final AtomicLong askDueNanos;
    private volatile Map<String, Long> saved;
    private volatile boolean isAsking;

    EndHorizon(Parts parts, Executors executors) {
        this.executors = executors;
        store = parts.of(Datastore.class);
        trash = parts.of(TrashRetention.class);
        names = parts.of(PeerNames.class);
        queries = new Queries(parts);
        clock = new ClockHistory(parts, executors);
        saved = read(store.get());
        retentions.putAll(saved);
        askDueNanos = new AtomicLong(executors.nanoTime());
    }

    private static Map<String, Long> read(Datastore store) {
        try {
            return ROW.getOr(store, new Retentions(Map.of())).millis;
        } catch (CorruptDataException damaged) {
            return Map.of();
        }
    }

    @Override
    public Duration reach(Duration atLeast) {
        return span(retention(atLeast));
    }

    private Duration retention(Duration atLeast) {
        Optional.ofNullable(trash.now()).flatMap(TrashRetention::knownRetention).ifPresent(own -> {
            Long before = retentions.put(THIS_PEER, own.toMillis());
            if (before != null && before != own.toMillis()) {
                askDueNanos.set(executors.nanoTime());
            }
        });
        return Duration.ofMillis(retentions.values().stream().reduce(atLeast.toMillis(), Math::max));
    }

    @Override
    public Duration span(Duration uptime) {
        return clock.spanOfArrivals(uptime);
    }

    /** As {@link #reach}, but by this peer's clock alone, so that a late end does not prolong the charges for all other ends. */
    Duration chargedReach() {
        return clock.span(retention(Duration.ZERO));
    }

    /** Keeps an end that this peer has just learnt of for a whole retention, whatever time its writer has given it. */
    void arrived(Instant ended) {
        // An end without a time stands for a record that is missing.
        if (!ended.equals(Instant.EPOCH)) {
            clock.arrived(ended);
        }
    }

    /** Whether an end that arrives now changes how long ends are kept. */
    boolean isLate(Instant ended) {
        return clock.isLate(ended);
    }

    /** False while a longer retention may be about to become known. */
    boolean allowsPruning() {
        TrashRetention own = trash.now();
        return !isAsking && (own == null || own.knownRetention().isPresent());
    }

    /** Asks the members if that is due, and saves what has changed. It waits for no other peer. */
    void update() {
        clock.save(retention(Claims.MIN_RETENTION));
        PeerNames members = names.now();
        long due = askDueNanos.get();
        long now = executors.nanoTime();
        if (now - due >= 0
                && members != null
                && queries.isAvailable()
                && askDueNanos.compareAndSet(due, now + ASK_INTERVAL.toNanos())) {
            List<PeerId> peers = members.members();
            isAsking = true;
            var unused = queries.sendEach(peers, TrashProtocol.INFO, peer -> Query.EMPTY)
                    .thenAccept(this::learn)
                    .whenComplete((done, failure) -> isAsking = false);
        }
        Map<String, Long> known = new TreeMap<>(retentions);
        if (!known.equals(saved)) {
            store.get().write(ClaimTasks.newBatch().put(ROW, new Retentions(known)), Datastore.Durability.LATER);
            saved = known;
        }
    }

    private void learn(List<PeerOutcome<TrashProtocol.Info>> outcomes) {
        Set<String> members = new HashSet<>(Set.of(THIS_PEER));
        for (PeerOutcome<TrashProtocol.Info> outcome : outcomes) {
            members.add(outcome.peer().toString());
            outcome.response().ifPresent(info -> retentions.put(outcome.peer().toString(), info.retention()));
        }
        retentions.keySet().retainAll(members);
    }
}
