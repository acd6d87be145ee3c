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
package org.pinion.ipfsconnector.embedded.retrieval;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.routing.ContentRouting.ProviderSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/**
 * The search for the providers of one CID, in rounds. A round ends when the sources have no more providers, or when
 * enough new ones are connected. Providers that failed before are dialled last. Owned by the lane unless noted.
 */
final class ProviderSearch {
    /** The number of new connections that ends a round. Those of earlier rounds have not delivered and do not count. */
    private static final int ENOUGH = 10;

    private static final int MAX_NAMES = 4096;
    private static final int MAX_CANDIDATES = 1024;
    /** Concurrent dials within their head start. An unresponsive provider loses its slot when the head start ends. */
    private static final int SLOTS = 32;

    private static final Duration HEAD_START = Duration.ofMillis(250);

    /** The network operations that a search needs. */
    interface Connector {
        /** Connects to a provider, or gets the block from it over HTTP. */
        CompletableFuture<Void> reach(Provider provider, Cid wanted);

        /** Looks up a provider that was not reached; completes with whether it is connected then. */
        CompletableFuture<Boolean> relocate(Provider provider, BooleanSupplier needed);

        /** Whether the last dial of a peer failed, regardless of its caller. */
        boolean hasFailed(PeerId peer);

        /** Lets bitswap ask a peer first. */
        Registration prefer(PeerId peer);
    }

    /**
     * The state that all searches share.
     *
     * @param dials the providers that are being dialled, each with its number of searches
     */
    record Shared(List<ProviderSource> sources, Connector connector, Map<PeerId, Integer> dials, Lane lane) {}

    /**
     * The progress of a search.
     *
     * @param lastRefusal why the last provider was not reached
     * @param failure why no source responded; empty if one did
     */
    record Outcome(int found, int tried, int refused, String lastRefusal, String failure) {
        String text() {
            if (found > 0) {
                return found + " providers found, " + tried + " tried, " + refused + " refused"
                        + (refused == 0 ? "" : ", the last: " + lastRefusal);
            }
            return failure.isEmpty() ? "0 providers found" : "no provider found: " + failure;
        }
    }

    private static final class Candidate {
        Provider provider;
        /** Whether it is queued or being dialled. */
        boolean busy;

        boolean tried;
        boolean refused;
        boolean relocating;
        /** Set once it was connected. */
        @Nullable
        Registration preference;

        Candidate(Provider provider) {
            this.provider = provider;
        }
    }

    private final Cid cid;
    private final Shared shared;
    private final Map<ProviderSource, CompletableFuture<Void>> queries = new HashMap<>();
    /** The last result of each source: its error, or empty. */
    private final Map<ProviderSource, String> results = new HashMap<>();

    private final Map<PeerId, Candidate> candidates = new LinkedHashMap<>();
    private final Deque<Candidate> fresh = new ArrayDeque<>();
    private final Deque<Candidate> doubtful = new ArrayDeque<>();
    private BooleanSupplier wanted = () -> false;
    private int slotsTaken;
    private int connectedThisRound;
    private int found;
    private int tried;
    private int refused;
    private String lastRefusal = "";
    private boolean retryScheduled;
    private boolean closed;
    private volatile Outcome outcome = new Outcome(0, 0, 0, "", "");

    ProviderSearch(Cid cid, Shared shared) {
        this.cid = cid;
        this.shared = shared;
    }

    /** The progress so far. Thread-safe. */
    Outcome outcome() {
        return outcome;
    }

    /** Whether the block for which the last round began is still missing. */
    boolean isNeeded() {
        return !closed && wanted.getAsBoolean();
    }

    /** Starts a round. A slow source continues its earlier query and does not delay the others. */
    void nextRound(BooleanSupplier stillWanted) {
        wanted = stillWanted;
        connectedThisRound = 0;
        for (ProviderSource source : shared.sources()) {
            if (!queries.containsKey(source)) {
                query(source);
            }
        }
        dialNext();
    }

    private void query(ProviderSource source) {
        Lane lane = shared.lane();
        CompletableFuture<Void> query =
                source.find(cid, MAX_NAMES, provider -> lane.executeAlways(() -> add(provider)));
        queries.put(source, query);
        query.whenComplete((none, failure) -> lane.executeAlways(() -> {
            queries.remove(source);
            results.put(source, failure == null || query.isCancelled() ? "" : message(failure));
            publish();
        }));
    }

    private void add(Provider provider) {
        Candidate candidate = candidates.get(provider.id());
        if (closed || (candidate == null && !makeRoom())) {
            return;
        }
        if (candidate == null) {
            candidate = new Candidate(provider);
            candidates.put(provider.id(), candidate);
            found++;
            publish();
        } else if (!provider.addresses().isEmpty()) {
            candidate.provider = provider;
        }
        if (!candidate.busy) {
            candidate.busy = true;
            (candidate.tried || shared.connector().hasFailed(provider.id()) ? doubtful : fresh).add(candidate);
            dialNext();
        }
    }

    private boolean makeRoom() {
        if (candidates.size() >= MAX_CANDIDATES) {
            candidates.values().removeIf(old -> old.refused && !old.busy && !old.relocating && old.preference == null);
        }
        return candidates.size() < MAX_CANDIDATES;
    }

    private void dialNext() {
        while (slotsTaken < SLOTS
                && connectedThisRound < ENOUGH
                && !(fresh.isEmpty() && doubtful.isEmpty())
                && isNeeded()) {
            Deque<Candidate> queue = fresh.isEmpty() ? doubtful : fresh;
            // searches share the dial of a provider, so it counts once
            if (shared.dials().size() >= ProviderFinder.MAX_DIALS
                    && !shared.dials().containsKey(queue.element().provider.id())) {
                retrySoon();
                return;
            }
            dial(queue.remove());
        }
    }

    private void retrySoon() {
        if (!retryScheduled) {
            retryScheduled = true;
            shared.lane().schedule(HEAD_START, () -> {
                retryScheduled = false;
                dialNext();
            });
        }
    }

    private void dial(Candidate candidate) {
        PeerId peer = candidate.provider.id();
        shared.dials().merge(peer, 1, Integer::sum);
        slotsTaken++;
        CompletableFuture<Void> slot = new CompletableFuture<>();
        slot.thenRun(() -> {
            slotsTaken--;
            dialNext();
        });
        Cancellable headStart = shared.lane().schedule(HEAD_START, () -> slot.complete(null));
        shared.connector()
                .reach(candidate.provider, cid)
                .whenComplete((none, failure) -> shared.lane().executeAlways(() -> {
                    shared.dials().computeIfPresent(peer, (key, times) -> times == 1 ? null : times - 1);
                    headStart.cancel();
                    candidate.busy = false;
                    record(candidate, failure);
                    slot.complete(null);
                }));
    }

    private void record(Candidate candidate, @Nullable Throwable failure) {
        if (closed) {
            return;
        }
        tried += candidate.tried ? 0 : 1;
        candidate.tried = true;
        refused += (failure == null ? 0 : 1) - (candidate.refused ? 1 : 0);
        candidate.refused = failure != null;
        if (failure != null) {
            lastRefusal = message(failure);
            relocate(candidate);
        } else if (candidate.preference == null) {
            candidate.preference = shared.connector().prefer(candidate.provider.id());
            if (++connectedThisRound == ENOUGH) {
                cancelQueries();
            }
        }
        publish();
    }

    private void relocate(Candidate candidate) {
        if (!candidate.relocating) {
            candidate.relocating = true;
            shared.connector()
                    .relocate(candidate.provider, this::isNeeded)
                    .thenAccept(connected -> shared.lane().executeAlways(() -> {
                        candidate.relocating = false;
                        if (connected) {
                            record(candidate, null);
                        }
                    }));
        }
    }

    private void publish() {
        String failure = results.containsValue("")
                ? ""
                : results.values().stream().findFirst().orElse("");
        outcome = new Outcome(found, tried, refused, lastRefusal, failure);
    }

    private static String message(Throwable failure) {
        return String.valueOf(ClusterException.of(failure).getMessage());
    }

    private void cancelQueries() {
        new ArrayList<>(queries.values()).forEach(query -> query.cancel(false));
    }

    void close() {
        closed = true;
        cancelQueries();
        for (Candidate candidate : candidates.values()) {
            if (candidate.preference != null) {
                candidate.preference.close();
            }
        }
    }
}
