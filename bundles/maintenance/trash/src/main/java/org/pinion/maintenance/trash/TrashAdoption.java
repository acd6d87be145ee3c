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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.UnpinnedCopies;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashProtocol;

/** Takes the entries of a leaving peer into this peer's trash, and fetches their copies. The sender asks until all have arrived. Any thread; blocks. */
final class TrashAdoption {
    private static final int MAX_FETCHES = 4 * TrashHandOver.PAGE;
    private static final int MAX_FAILURES = 10_000;

    /** Small copies arrive within one request. */
    private static final Duration WAIT = Duration.ofSeconds(3);

    /** Long enough for the sender to try its other takers, and for a drain to report that it is stalled. */
    private static final Duration RETRY = Duration.ofMinutes(2);

    private final Executors executors;
    private final LocalTrash trash;
    private final NodeCopies copies;
    private final Runnable changed;
    private final Part<PinTracker> tracker;

    // guarded by this
    private final Map<Cid, CompletableFuture<?>> fetches = new HashMap<>();
    private final Map<Cid, Failure> failures = new HashMap<>();

    private record Failure(String error, long nanos) {}

    /** {@code changed} is called when the trash has new entries. */
    TrashAdoption(Executors executors, Parts parts, LocalTrash trash, NodeCopies copies, Runnable changed) {
        this.executors = executors;
        this.trash = trash;
        this.copies = copies;
        this.changed = changed;
        tracker = parts.of(PinTracker.class);
    }

    TrashProtocol.Adopted adopt(TrashProtocol.Adopt request) {
        if (trash.retention().isZero() || !(tracker.get() instanceof UnpinnedCopies kept)) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, "it keeps no trash");
        }
        Map<Cid, TrashEntry> entries = new LinkedHashMap<>();
        Map<Cid, Pin> wanted = new LinkedHashMap<>();
        List<Cid> fetching = new ArrayList<>();
        for (TrashProtocol.Entry sent : request.entries()) {
            TrashEntry entry = trash.decode(sent, request.now());
            if (trash.isLive(entry)) {
                // One of the two peers is behind, and a later request shows which.
                fetching.add(entry.cid());
            } else {
                Pin pin = sent.held() ? heldBy(request.taker(), entry.pin()) : entry.pin();
                entries.put(
                        pin.cid(), new TrashEntry(pin, entry.unpinnedMillis(), entry.uptimeMillis(), entry.bytes()));
                if (sent.held()) {
                    // The node's one pin of that CID may belong to a direct pin.
                    boolean isTaken =
                            !TrashEntry.isDirect(pin) && (trash.isPinned(pin.cid()) || copies.isDirect(pin.cid()));
                    wanted.put(pin.cid(), isTaken ? heldBy(request.taker(), TrashAnchor.of(pin.cid())) : pin);
                }
            }
        }
        // The entry comes first, so that a copy whose fetch outlives this process still expires.
        trash.store().put(entries.values());
        changed.run();
        Waits.pause(
                WAIT,
                CompletableFuture.allOf(
                        wanted.values().stream().map(pin -> fetch(pin, kept)).toArray(CompletableFuture<?>[]::new)));
        return outcome(wanted, fetching);
    }

    /** The tracker unpins only the copies of pins that were allocated to its peer. */
    private static Pin heldBy(PeerId self, Pin pin) {
        return pin.isRemote(self)
                ? pin.withAllocations(Stream.concat(pin.allocations().stream(), Stream.of(self))
                        .toList())
                : pin;
    }

    /** Completes when the fetch has ended in any way, and at once if it cannot start now. */
    private synchronized CompletableFuture<?> fetch(Pin pin, UnpinnedCopies kept) {
        Cid cid = pin.cid();
        Failure failure = failures.get(cid);
        if (failure != null && isOld(failure)) {
            failures.remove(cid);
        }
        if (fetches.containsKey(cid) || failures.containsKey(cid) || fetches.size() >= MAX_FETCHES) {
            return fetches.getOrDefault(cid, CompletableFuture.completedFuture(null));
        }
        // The release has the tracker record the copy, and unpins it only if its entry has ended meanwhile.
        CompletionStage<?> pinned = copies.fetch(pin).thenCompose(done -> kept.releasePins(List.of(pin)));
        CompletableFuture<Void> ended = new CompletableFuture<>();
        fetches.put(cid, ended);
        pinned.whenComplete((any, error) -> {
            ended(cid, error == null ? "" : PinErrors.text(error));
            ended.complete(null);
        });
        return ended;
    }

    private synchronized void ended(Cid cid, String error) {
        fetches.remove(cid);
        if (!error.isEmpty()) {
            failures.values().removeIf(this::isOld);
            if (failures.size() < MAX_FAILURES) {
                failures.put(cid, new Failure(error, executors.nanoTime()));
            }
        }
    }

    private boolean isOld(Failure failure) {
        return executors.nanoTime() - failure.nanos() > RETRY.toNanos();
    }

    private TrashProtocol.Adopted outcome(Map<Cid, Pin> wanted, List<Cid> fetching) {
        List<Cid> failed = new ArrayList<>();
        String error = "";
        for (Map.Entry<Cid, Pin> copy : wanted.entrySet()) {
            Pin pin = copy.getValue();
            String failure = errorOf(pin.cid());
            if (!failure.isEmpty()) {
                failed.add(copy.getKey());
                error = failure;
            } else if (!copies.isHeld(pin)) {
                fetching.add(copy.getKey());
            }
        }
        return new TrashProtocol.Adopted(fetching, failed, error);
    }

    private synchronized String errorOf(Cid cid) {
        Failure failure = failures.get(cid);
        return failure == null ? "" : failure.error();
    }
}
