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
package org.pinion.toolkit.guard;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.GuardFiles;
import org.pinion.toolkit.internal.GuardMemory;
import org.pinion.toolkit.internal.TrashQuota;

/**
 * Asks all {@linkplain Guard guards} on behalf of an enforcement point; the strictest decides. While a guard that is in use is absent,
 * a question about one of its aspects fails with {@link GuardAbsentException}. Callers wait for it only during the 5 s after the first
 * of them has missed it, so a long absence occupies no threads. Any thread but event loops.
 */
public final class Guards {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(50);

    private final Part<GuardMemory> memory;
    private final Part<PeerFolder> folder;
    private final Denylist waiting = new AllDenylists(true);
    private final Denylist immediate = new AllDenylists(false);
    private volatile List<Guard> tracked = List.of();
    private volatile Snapshot snapshot = new Snapshot(List.of());
    private volatile boolean closed;

    /** What holds until a service arrives or leaves. */
    private static final class Snapshot {
        final List<Guard> running;
        /** For each absent guard, completes when it is no longer waited for. */
        final Map<String, CompletableFuture<@Nullable Void>> patience = new ConcurrentHashMap<>();

        volatile @Nullable Map<String, Set<Guard.Aspect>> stored;

        Snapshot(List<Guard> running) {
            this.running = List.copyOf(running);
        }
    }

    /** Follows the guards until the parts are closed, and refuses everything afterwards. Create it once for a component. */
    public Guards(Parts parts) {
        memory = parts.of(GuardMemory.class);
        folder = parts.of(PeerFolder.class);
        parts.untilClosed(() -> closed = true);
        memory.listen(this::changed);
        folder.listen(this::changed);
        tracked = parts.all(Guard.class, this::changed);
        changed();
    }

    private synchronized void changed() {
        snapshot = new Snapshot(tracked);
    }

    /** The content that any guard blocks. It follows the guards, so it can be kept. It is not empty while one of them is absent. */
    public Denylist denylist() {
        return waiting;
    }

    /** As {@link #denylist}, but it fails at once, for a caller that retries while {@link GuardAbsentException#isRecent}. */
    public Denylist denylistWithoutWaiting() {
        return immediate;
    }

    /** Whether a running guard blocks a CID. It ignores absent guards, so it is only for skipping work that would be refused. */
    public boolean isKnownToBlock(Cid cid) {
        return anyBlocks(snapshot.running, cid);
    }

    /** The name of an absent guard without which all content is refused; empty if there is none. Does not wait for it. */
    public Optional<String> absentForContent() {
        return Optional.ofNullable(absent(snapshot, Guard.Aspect.CONTENT));
    }

    /** The limit for content that is being added. */
    public SizeLimit sizeLimit() {
        return lowest(guard -> guard.sizeLimit());
    }

    /** The limit for a pin that the IPFS node does not hold yet. */
    public SizeLimit sizeLimit(Pin pin) {
        return lowest(guard -> guard.sizeLimit(pin));
    }

    private SizeLimit lowest(Function<Guard, SizeLimit> limitOf) {
        SizeLimit lowest = SizeLimit.NONE;
        for (Guard guard : require(Guard.Aspect.SIZE, true)) {
            SizeLimit limit = limitOf.apply(guard);
            lowest = limit.maxBytes() < lowest.maxBytes() ? limit : lowest;
        }
        return lowest;
    }

    /** The quota that leaves a user the fewest bytes; empty if the user's bytes are not limited. */
    public Optional<ByteQuotas.Allowance> allowance(String user) {
        return require(Guard.Aspect.ALLOWANCE, true).stream()
                .flatMap(guard -> guard.allowance(user).stream())
                .min(Comparator.comparingLong(quota -> quota.allowedBytes() - quota.usedBytes()));
    }

    /**
     * Runs a write if every guard leaves a user room for its bytes. A guard that is also a {@link ByteQuotas} {@linkplain ByteQuotas#admit admits}
     * it, which is exact among concurrent writes. The others are asked for their allowance.
     *
     * @throws QuotaExceededException if the bytes do not fit; the write has not run then
     */
    public void admit(String user, long bytes, Runnable write) {
        Runnable admitted = write;
        for (Guard guard : require(Guard.Aspect.ALLOWANCE, true)) {
            if (guard instanceof ByteQuotas quotas) {
                Runnable inner = admitted;
                admitted = () -> quotas.admit(user, bytes, inner);
            } else {
                guard.allowance(user).ifPresent(quota -> requireRoom(user, bytes, quota));
            }
        }
        admitted.run();
    }

    /** As {@link TrashQuota#requireRoomInTrash}. The operator, whose name is empty, has no quota. */
    public void requireRoomInTrash(String user, Cid content) {
        if (user.isEmpty()) {
            return;
        }
        for (Guard guard : require(Guard.Aspect.ALLOWANCE, true)) {
            if (guard instanceof TrashQuota quota) {
                quota.requireRoomInTrash(user, content);
            }
        }
    }

    private static void requireRoom(String user, long bytes, ByteQuotas.Allowance quota) {
        if (bytes > quota.allowedBytes() - quota.usedBytes()) {
            throw new QuotaExceededException(
                    "the content has " + bytes + " bytes, and " + user + " uses " + quota.usedBytes()
                            + " of the allowed " + quota.allowedBytes()
                            + "; delete something, or ask for a larger quota",
                    "bytes");
        }
    }

    /** The running guards, once none with the aspect is absent. */
    private List<Guard> require(Guard.Aspect aspect, boolean waits) {
        while (true) {
            Snapshot now = snapshot;
            String absent = absent(now, aspect);
            // Closed parts find no services, which must not pass for a peer without guards.
            if (closed) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "the component is stopping; try again");
            }
            if (absent == null) {
                return now.running;
            }
            CompletableFuture<@Nullable Void> patience = now.patience.computeIfAbsent(
                    absent,
                    name -> ThreadClock.current().completeOnTimeout(new CompletableFuture<@Nullable Void>(), PATIENCE));
            if (!waits || !Waits.pause(POLL, patience)) {
                throw new GuardAbsentException(absent, !patience.isDone());
            }
        }
    }

    private @Nullable String absent(Snapshot now, Guard.Aspect aspect) {
        Map<String, Set<Guard.Aspect>> remembered = remembered(now);
        for (Map.Entry<String, Set<Guard.Aspect>> used : remembered.entrySet()) {
            if (used.getValue().contains(aspect) && !GuardMemory.isReady(now.running, used.getKey())) {
                return used.getKey();
            }
        }
        boolean lacksQuota = aspect == Guard.Aspect.ALLOWANCE
                && !remembered.containsKey(GuardMemory.QUOTA)
                && !GuardMemory.isReady(now.running, GuardMemory.QUOTA);
        return lacksQuota ? GuardMemory.QUOTA : null;
    }

    /** The IPFS node serves blocks before the bundle {@code cluster} has started, and while that is stopped. */
    private Map<String, Set<Guard.Aspect>> remembered(Snapshot now) {
        GuardMemory current = memory.now();
        if (current != null) {
            return current.remembered();
        }
        Map<String, Set<Guard.Aspect>> stored = now.stored;
        if (stored == null) {
            PeerFolder place = folder.now();
            stored = place == null ? Map.of() : new GuardFiles(place).read();
            now.stored = stored;
        }
        return stored;
    }

    private static boolean anyBlocks(List<Guard> guards, Cid cid) {
        for (Guard guard : guards) {
            if (guard.denylist().blocks(cid)) {
                return true;
            }
        }
        return false;
    }

    private final class AllDenylists implements Denylist {
        private final boolean waits;

        AllDenylists(boolean waits) {
            this.waits = waits;
        }

        @Override
        public boolean isEmpty() {
            Snapshot now = snapshot;
            for (Guard guard : now.running) {
                if (!guard.denylist().isEmpty()) {
                    return false;
                }
            }
            return absent(now, Guard.Aspect.CONTENT) == null && !closed;
        }

        @Override
        public boolean blocks(Cid cid) {
            return anyBlocks(require(Guard.Aspect.CONTENT, waits), cid);
        }

        @Override
        public boolean blocks(IpfsPath path) {
            for (Guard guard : require(Guard.Aspect.CONTENT, waits)) {
                if (guard.denylist().blocks(path)) {
                    return true;
                }
            }
            return false;
        }
    }
}
