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
package org.pinion.ipfsconnector.ipfshttp;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjLongConsumer;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.guard.Guards;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's pins. Blocks: worker threads only. */
final class PinCalls {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");
    private static final String NOT_PINNED = "not pinned";
    private static final String NOT_PINNED_HERE = "not pinned or pinned indirectly";
    private static final Duration STALLED = Duration.ofSeconds(2);

    private final KuboRpc rpc;
    private final IpfsHttpSettings settings;
    private final Executors executors;
    private final Lane timers;
    private final InformerTicks ticks;
    private final ObjLongConsumer<Pin> walked;
    private final Map<Cid, Watchdog> running = new ConcurrentHashMap<>();
    private final Map<Cid, Long> fetched = new ConcurrentHashMap<>();

    /** {@code walked} gets each completed recursive pin with the bytes of its last progress report. */
    PinCalls(
            KuboRpc rpc,
            IpfsHttpSettings settings,
            Executors executors,
            Lane timers,
            InformerTicks ticks,
            ObjLongConsumer<Pin> walked) {
        this.walked = walked;
        this.ticks = ticks;
        this.rpc = rpc;
        this.settings = settings;
        this.executors = executors;
        this.timers = timers;
    }

    /**
     * Pins and returns at the end; {@code result} cancelled before ends the call. What is pinned is not pinned again: the node
     * would first take the pin away, and read all of the content.
     */
    void pin(Pin pin, Guards guards, CompletableFuture<Void> result) {
        if (status(pin.cid(), pin.maxDepth()).isPinned(pin.maxDepth()) || result.isDone()) {
            return;
        }
        SizeLimit limit = guards.sizeLimit(pin);
        ticks.tick();
        try {
            Cid from = pin.options().pinUpdate();
            // pin/update reports no progress, so a limit could not stop it.
            if (from != null
                    && limit.equals(SizeLimit.NONE)
                    && status(from, pin.maxDepth()) == IpfsPinStatus.RECURSIVE) {
                update(from, pin.cid(), result);
            } else {
                add(pin, limit, result);
            }
        } catch (ClusterException e) {
            // The node reports its last progress after it has made the pin, and a complete copy is kept.
            if (e.code() != ErrorCode.TOO_LARGE
                    || !status(pin.cid(), pin.maxDepth()).isPinned(pin.maxDepth())) {
                throw e;
            }
        } finally {
            fetched.remove(pin.cid());
            ticks.tick();
        }
    }

    private void update(Cid from, Cid to, CompletableFuture<Void> result) {
        String command = KuboRpc.command("pin/update", "arg", from.toString(), "arg", to.toString(), "unpin", "false");
        try (KuboRpc.Call call = rpc.call(command, Duration.ZERO)) {
            call.endWith(result, "pinning " + to);
            call.only();
        }
    }

    private void add(Pin pin, SizeLimit limit, CompletableFuture<Void> result) {
        Cid cid = pin.cid();
        boolean pinned = false;
        long lastBytes = 0;
        try (KuboRpc.Call call = rpc.call(addCommand(pin), Duration.ZERO);
                Watchdog watchdog =
                        new Watchdog(executors, timers, call, settings.pinTimeout(), () -> noProgress(cid))) {
            running.put(cid, watchdog);
            result.whenComplete((none, failure) -> running.remove(cid, watchdog));
            call.endWith(result, "pinning " + cid);
            long highest = 0;
            for (Map<String, Object> step = call.next(); step != null; step = call.next()) {
                pinned |= step.containsKey("Pins");
                long progress = KuboObjects.number(step, "Progress");
                if (progress > highest) {
                    highest = progress;
                    watchdog.progress();
                }
                long bytes = KuboObjects.number(step, "Bytes");
                if (bytes > 0) {
                    lastBytes = bytes;
                    fetched.put(cid, bytes);
                    limit.check(cid, bytes);
                }
            }
        }
        if (!pinned) {
            throw new ClusterException(
                    ErrorCode.INTERNAL,
                    "pinning " + cid + ": the IPFS node ended its response without confirming the pin");
        }
        if (lastBytes > 0 && pin.maxDepth() < 0) {
            walked.accept(pin, lastBytes);
        }
    }

    /** How long the pin of a CID that runs has gone without progress; zero if there is none, or the node does not tell. */
    Duration waits(Cid cid) {
        Watchdog watchdog = running.get(cid);
        return watchdog == null ? Duration.ZERO : watchdog.idle();
    }

    /** Whether a running pin is waiting for blocks that nobody sends, or has been. */
    boolean anyHasStalled() {
        return running.values().stream().anyMatch(watchdog -> watchdog.hasStalled(STALLED));
    }

    /** The bytes of each running pin so far; empty for a node whose progress has only the number of blocks. */
    Map<Cid, Long> fetchedBytes() {
        return Map.copyOf(fetched);
    }

    /** The size of a pin, from local blocks only; cancelling {@code result} ends the call. */
    long measure(Pin pin, CompletableFuture<Long> result) {
        String cid = pin.cid().toString();
        String command = pin.maxDepth() == 0
                ? KuboRpc.command("block/stat", "arg", cid, "offline", "true")
                : KuboRpc.command("dag/stat", "arg", cid, "offline", "true", "progress", "false");
        try (KuboRpc.Call call = rpc.call(command, Duration.ZERO)) {
            call.endWith(result, "measuring " + cid);
            Map<String, Object> stat = call.only();
            // Kubo omits a total of 0. Its older versions, and block/stat, call the field Size.
            long bytes = KuboObjects.number(stat, stat.containsKey("Size") ? "Size" : "TotalSize");
            if (bytes < 0 || !(stat.containsKey("Size") || stat.containsKey("DagStats"))) {
                throw new ClusterException(ErrorCode.INTERNAL, "the IPFS node reported no valid size for " + cid);
            }
            return bytes;
        }
    }

    /** Whether the node has the block itself. */
    boolean hasBlock(Cid cid) {
        try {
            rpc.one(KuboRpc.command("block/stat", "arg", cid.toString(), "offline", "true"), settings.requestTimeout());
            return true;
        } catch (KuboException notHere) {
            return false;
        }
    }

    private ClusterException noProgress(Cid cid) {
        return new ClusterException(
                ErrorCode.TIMEOUT,
                "pinning " + cid + ": the IPFS node made no progress for " + GoDuration.format(settings.pinTimeout())
                        + " (pin_timeout)");
    }

    private static String addCommand(Pin pin) {
        String cid = pin.cid().toString();
        int depth = pin.maxDepth();
        if (depth > 0) {
            return KuboRpc.command(
                    "pin/add",
                    "arg",
                    cid,
                    "max-depth",
                    Integer.toString(depth),
                    "recursive",
                    "true",
                    "progress",
                    "true");
        }
        return KuboRpc.command("pin/add", "arg", cid, "recursive", depth == 0 ? "false" : "true", "progress", "true");
    }

    void unpin(Cid cid) {
        try {
            rpc.one(KuboRpc.command("pin/rm", "arg", cid.toString()), settings.unpinTimeout());
        } catch (KuboException e) {
            // the node does not have it: that is what was wanted
            if (!e.kuboMessage().equals(NOT_PINNED_HERE)) {
                throw e;
            }
        }
    }

    /** How the node holds a CID, looked up among the pins of that depth. */
    IpfsPinStatus status(Cid cid, int depth) {
        String type = depth == 0 ? "direct" : "recursive";
        String command = KuboRpc.command("pin/ls", "stream", "true", "arg", cid.toString(), "type", type);
        try {
            return statusOf(KuboObjects.text(rpc.ask(command, settings.requestTimeout()), "Type"));
        } catch (KuboException e) {
            if (e.kuboMessage().endsWith(NOT_PINNED)) {
                return IpfsPinStatus.UNPINNED;
            }
            throw e;
        }
    }

    private static IpfsPinStatus statusOf(String type) {
        if (type.startsWith("indirect")) {
            return IpfsPinStatus.INDIRECT;
        }
        return switch (type) {
            case "recursive" -> IpfsPinStatus.RECURSIVE;
            case "direct" -> IpfsPinStatus.DIRECT;
            case "" -> IpfsPinStatus.UNPINNED;
            default -> IpfsPinStatus.BUG;
        };
    }

    /** All pins of those kinds, one kind after the other. */
    Cursor<IpfsPin> list(Set<IpfsPinStatus> kinds) {
        List<String> types = List.of(IpfsPinStatus.RECURSIVE, IpfsPinStatus.DIRECT).stream()
                .filter(kinds::contains)
                .map(kind -> kind == IpfsPinStatus.DIRECT ? "direct" : "recursive")
                .toList();
        AtomicBoolean warned = new AtomicBoolean();
        return Cursors.present(Cursors.flatMap(Cursor.of(types), this::rows), row -> {
            try {
                return Optional.of(
                        new IpfsPin(Cid.parse(KuboObjects.text(row, "Cid")), statusOf(KuboObjects.text(row, "Type"))));
            } catch (IllegalArgumentException e) {
                if (!warned.getAndSet(true)) {
                    LOG.warn("the IPFS node lists pins that cannot be parsed; the first is: {}", row);
                }
                return Optional.empty();
            }
        });
    }

    /** The node's pins of one type. The timeout covers each wait for the node, and not the time that the reader takes. */
    private Cursor<Map<String, Object>> rows(String type) {
        KuboRpc.Call call = rpc.call(KuboRpc.command("pin/ls", "stream", "true", "type", type), Duration.ZERO);
        Duration limit = settings.requestTimeout();
        Watchdog watchdog = new Watchdog(
                executors,
                timers,
                call,
                limit,
                () -> new ClusterException(
                        ErrorCode.TIMEOUT,
                        "the IPFS node's list of " + type + " pins made no progress for " + GoDuration.format(limit)
                                + " (ipfs_request_timeout)"));
        return Cursors.generate(
                () -> {
                    watchdog.progress();
                    Map<String, Object> row = call.next();
                    watchdog.rest();
                    return row;
                },
                () -> {
                    watchdog.close();
                    call.close();
                });
    }
}
