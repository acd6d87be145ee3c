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
package org.pinion.cluster.backup;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.cluster.pinning.ShardedPins;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.PinText;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.table.Commits;

/** Imports saved pins. Only those that differ from the current pin set are written, many of them concurrently. */
final class PinsetImporter implements PinsetImport {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final int AT_ONCE = 2048;
    private static final int NAMED_AT_ONCE = 256;

    /** Each move asks the holders for their status, and the removal of a shared pin takes a worker. */
    private static final int MOVES_AT_ONCE = 64;
    /** An import that replaces the pin set keeps 8 bytes of each pin in memory. */
    private static final int MAX_REPLACED = 8_000_000;

    private final Executors executors;
    private final PinRestorer saved;
    private final Part<PinState> state;
    private final Part<PinText> text;
    private final Part<ClusterPrivacy> privacy;
    private final AgreedClock clock;
    private final Commits commits;
    private final Part<PinStorage> storage;
    private final ShardedPins shards;
    private final Callable<?> backup;

    /** {@code backup} saves the state before an import replaces it. */
    PinsetImporter(LocalPeer peer, PinningModule pinning, Callable<?> backup) {
        saved = new PinRestorer(peer, pinning);
        executors = peer.executors();
        state = peer.part(PinState.class);
        text = peer.part(PinText.class);
        privacy = peer.part(ClusterPrivacy.class);
        clock = new AgreedClock(peer);
        commits = new Commits(peer.parts());
        storage = peer.part(PinStorage.class);
        shards = pinning.shards();
        this.backup = backup;
    }

    @Override
    public Cursor<Progress> start(InputStream pins, Wishes wishes) {
        return new Run(pins, wishes);
    }

    /** One import. Not thread-safe. */
    private final class Run implements Cursor<Progress> {
        private final InputStream source;
        private final Wishes wishes;
        private final Deque<CompletionStage<?>> inFlight = new ArrayDeque<>();
        private @Nullable PinFile file;
        private @Nullable Cursor<Pin> pins;
        private Fingerprints kept = Fingerprints.NONE;
        private Instant now = Instant.MIN;

        /** The cluster DAGs of the roots in the file that have not expired; null until a part needs them. */
        private @Nullable Set<Cid> liveDags;

        /** Shards that have expired, and were imported because a root may have outlived them. */
        private final List<Cid> doubtfulShards = new ArrayList<>();

        private final List<NotRestored> notRestored = new ArrayList<>();

        private final ImportedCopies copies = new ImportedCopies(state, storage, notRestored::add);
        private boolean removing;
        private boolean done;
        private long added;
        private long changed;
        private long unchanged;
        private long removed;
        private long expired;

        Run(InputStream source, Wishes wishes) {
            this.source = source;
            this.wishes = wishes;
        }

        @Override
        public @Nullable Progress next() {
            if (done) {
                return null;
            }
            Cursor<Pin> all = pins;
            if (all == null) {
                all = open();
            }
            long end = executors.nanoTime() + REPORT_INTERVAL.toNanos();
            try {
                for (Pin pin = all.next(); pin != null; pin = all.next()) {
                    process(pin);
                    if (executors.nanoTime() - end > 0 || notRestored.size() >= NAMED_AT_ONCE) {
                        return progress();
                    }
                }
                finish();
                copies.awaitAll();
                if (wishes.replace() && !removing) {
                    // Removal comes last, so that nothing is removed if the new pins could not be written.
                    removing = true;
                    all.close();
                    pins = state.get().list(null);
                    return progress();
                }
            } catch (ClusterException e) {
                throw stopped(e);
            }
            if (!doubtfulShards.isEmpty()) {
                shards.retain(doubtfulShards);
            }
            done = true;
            return progress();
        }

        private Cursor<Pin> open() {
            saved.checkWritable();
            // An owner whose end this peer has not heard of would count as unchanged, and stay ended.
            commits.catchUpIfPossible();
            now = clock.now().orElse(Instant.MIN);
            PinFile read = read();
            file = read;
            if (read.size() == 0) {
                throw bad("the input contains no pins"
                        + (read.leftOut() > 0 ? ": " + read.reasons().get(0) : "") + "; nothing was changed");
            }
            privacy.get()
                    .ofContent()
                    .checkImport(read.privacy(), "run \"ipfs-cluster-ctl config set cluster.private true\"");
            if (wishes.replace()) {
                if (read.size() > MAX_REPLACED) {
                    throw bad("the input has " + read.size()
                            + " pins, and an import that replaces the pin set takes at most " + MAX_REPLACED
                            + "; stop the peer and use: ipfs-cluster-service state import");
                }
                kept = new Fingerprints((int) read.size());
                read.pins().forEach(pin -> {
                    if (!isExpired(pin)) {
                        kept.add(pin.cid());
                    }
                });
                kept.sort();
                if (!wishes.dryRun()) {
                    backUp();
                }
            }
            Cursor<Pin> all = read.pins();
            pins = all;
            return all;
        }

        private void backUp() {
            try {
                backup.call();
            } catch (Exception e) {
                ClusterException cause = ClusterException.of(e);
                throw new ClusterException(
                        cause.code(),
                        "the pin set could not be saved before it is replaced: " + cause.getMessage()
                                + "; nothing was changed. Correct that, or run the import at another peer",
                        e);
            }
        }

        private PinFile read() {
            try {
                return text.get().read(source, wishes.partial());
            } catch (IOException e) {
                throw new ClusterException(ErrorCode.INTERNAL, "the pins cannot be read: " + e.getMessage(), e);
            }
        }

        private static ClusterException bad(String text) {
            return new ClusterException(ErrorCode.BAD_REQUEST, text);
        }

        private ClusterException stopped(ClusterException cause) {
            String text = "the import stopped after " + (added + changed + removed) + " changes: " + cause.getMessage()
                    + "; run the same import again to resume it";
            return new ClusterException(cause.code(), text, cause);
        }

        /** The parts of sharded content last as long as their root. */
        private boolean isExpired(Pin pin) {
            return pin.isExpired(now)
                    && switch (pin.type()) {
                        case CLUSTER_DAG -> !liveDags().contains(pin.cid());
                        case SHARD -> liveDags().isEmpty();
                        default -> true;
                    };
        }

        private Set<Cid> liveDags() {
            if (liveDags == null) {
                Set<Cid> found = new HashSet<>();
                Objects.requireNonNull(file)
                        .pins()
                        .filter(pin -> pin.type() == PinType.META && !pin.isExpired(now))
                        .forEach(root -> Optional.ofNullable(root.reference()).ifPresent(found::add));
                liveDags = found;
            }
            return liveDags;
        }

        private void process(Pin pin) {
            if (removing) {
                if (kept.has(pin.cid())) {
                    return;
                }
                if (saved.isProtected(pin)) {
                    unchanged++;
                } else {
                    removed++;
                    write(() -> saved.remove(pin), OwnerMarks.isMarked(pin) ? MOVES_AT_ONCE : AT_ONCE);
                }
                return;
            }
            if (isExpired(pin)) {
                expired++;
                return;
            }
            if (pin.type() == PinType.SHARD && pin.isExpired(now) && !wishes.dryRun()) {
                doubtfulShards.add(pin.cid());
            }
            PinRestorer.Plan plan = saved.plan(pin, wishes, now);
            notRestored.addAll(plan.missing());
            if (plan.isNew()) {
                added++;
            } else if (plan.changes()) {
                changed++;
            } else {
                unchanged++;
            }
            if (plan.isNew() || plan.changes()) {
                write(plan.write(), plan.moves() ? MOVES_AT_ONCE : AT_ONCE);
            }
            if (!wishes.dryRun() && plan.missing().isEmpty() && copies.add(pin)) {
                finish();
                copies.awaitAll();
            }
        }

        private void write(Supplier<CompletionStage<?>> change, int atOnce) {
            if (wishes.dryRun()) {
                return;
            }
            inFlight.add(change.get());
            while (inFlight.size() >= atOnce) {
                BlockingWaits.awaitWrite(inFlight.remove());
            }
        }

        private void finish() {
            while (!inFlight.isEmpty()) {
                BlockingWaits.awaitWrite(inFlight.remove());
            }
        }

        private Progress progress() {
            PinFile read = file;
            List<NotRestored> named = List.copyOf(notRestored);
            notRestored.clear();
            return new Progress(
                    added,
                    changed,
                    unchanged,
                    removed,
                    expired,
                    read == null ? 0 : read.leftOut(),
                    read == null ? List.of() : read.reasons(),
                    done,
                    named);
        }

        @Override
        public void close() {
            done = true;
            Cursor<Pin> open = pins;
            if (open != null) {
                open.close();
            }
            PinFile read = file;
            if (read != null) {
                read.close();
            }
        }
    }

    /**
     * A set of CIDs that stores an 8-byte hash of each. A collision keeps a pin that should be removed: with a million
     * pins to remove and a million to keep, that happens in one of 18 million imports.
     */
    static final class Fingerprints {
        static final Fingerprints NONE = new Fingerprints(0);

        private final long[] prints;
        private int size;

        Fingerprints(int most) {
            prints = new long[most];
        }

        void add(Cid cid) {
            prints[size++] = of(cid);
        }

        void sort() {
            Arrays.sort(prints, 0, size);
        }

        boolean has(Cid cid) {
            return Arrays.binarySearch(prints, 0, size, of(cid)) >= 0;
        }

        private static long of(Cid cid) {
            long print = 0;
            for (byte next : cid.bytes()) {
                print = (print ^ next & 0xff) * 0x100000001b3L;
                print ^= print >>> 29;
            }
            return print;
        }
    }
}
