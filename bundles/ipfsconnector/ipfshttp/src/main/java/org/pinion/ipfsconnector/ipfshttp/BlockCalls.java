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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Codecs;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and reads the node's blocks. They are sent in groups of one codec and hash, each a request of its own. A group that is
 * full by its size goes as a {@link CarImport}, all others by {@code block/put}. Calls block: worker threads only.
 */
final class BlockCalls {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");
    private static final int GROUP_BYTES = 4 << 20;
    private static final int GROUP_BLOCKS = 128;
    /** Groups of one add that the node stores while the next one is made. */
    private static final int GROUPS_UNDER_WAY = 2;

    private final KuboRpc rpc;
    private final IpfsHttpSettings settings;
    private final Executor answers;
    private final BooleanSupplier pinIsStalled;
    private volatile boolean nodeImports = true;

    /**
     * Reads responses on threads of {@code answers}. While {@code pinIsStalled}, nothing is imported: the add may bring the
     * blocks that the pin waits for, and only {@code block/put} hands them to it.
     */
    BlockCalls(KuboRpc rpc, IpfsHttpSettings settings, Executor answers, BooleanSupplier pinIsStalled) {
        this.pinIsStalled = pinIsStalled;
        this.rpc = rpc;
        this.settings = settings;
        this.answers = answers;
    }

    /** Which blocks go into one request. */
    private record Format(String codec, String hash, int hashBytes) {
        static Format of(Cid cid) {
            Multihash hash = cid.multihash();
            String codec = Codecs.name(cid.codec()).orElse("");
            String name = Hashes.name(hash.code()).orElse("");
            if (codec.isEmpty() || name.isEmpty()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "cannot find name for the blocks' CID codec/Multihash type: " + cid.codec() + "/"
                                + hash.code());
            }
            return new Format(codec, name, hash.digestSize());
        }

        String command() {
            return KuboRpc.command(
                    "block/put",
                    "allow-big-block",
                    "true",
                    "cid-codec",
                    codec,
                    "mhlen",
                    Integer.toString(hashBytes),
                    "mhtype",
                    hash,
                    "pin",
                    "false");
        }
    }

    /**
     * A group on its way.
     *
     * @param call its request
     * @param stored when the node said that it has all of it
     * @param imported its blocks if the request is an import, else empty
     */
    private record Sent(KuboRpc.Call call, CompletableFuture<Void> stored, List<Block> imported) {
        void await() {
            try {
                stored.get();
            } catch (ExecutionException e) {
                throw ClusterException.of(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "block/put was cancelled: the peer is stopping or reconfigured", e);
            }
        }
    }

    /** Puts all blocks; {@code BAD_REQUEST} if there is none. The next ones are made while the node stores. */
    void put(Cursor<Block> blocks, BooleanSupplier stop) {
        List<Block> group = new ArrayList<>();
        Deque<Sent> sent = new ArrayDeque<>();
        long bytes = 0;
        boolean any = false;
        try {
            for (Block block = blocks.next(); block != null && !stop.getAsBoolean(); block = blocks.next()) {
                any = true;
                boolean full = bytes + block.data().length > GROUP_BYTES;
                if (!group.isEmpty() && (full || group.size() == GROUP_BLOCKS || !sameFormat(block, group.get(0)))) {
                    send(group, full, sent);
                    group.clear();
                    bytes = 0;
                }
                group.add(block);
                bytes += block.data().length;
            }
            if (!any) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "BlockStream: no blocks to peek in blocks channel");
            }
            // Only block/put wakes a pin that is waiting for a block. Once the root has done that, the rest must be
            // there.
            while (sent.stream().anyMatch(earlier -> !earlier.imported().isEmpty())) {
                awaitOldest(sent);
            }
            send(group, false, sent);
            while (!sent.isEmpty()) {
                awaitOldest(sent);
            }
        } finally {
            // after a failure nobody asks for the rest
            sent.forEach(left -> left.call().abort(new ClusterException(ErrorCode.UNAVAILABLE, "the add has ended")));
        }
    }

    private static boolean sameFormat(Block one, Block other) {
        return Format.of(one.cid()).equals(Format.of(other.cid()));
    }

    private void send(List<Block> group, boolean full, Deque<Sent> sent) {
        if (sent.size() == GROUPS_UNDER_WAY) {
            awaitOldest(sent);
        }
        boolean stalled = pinIsStalled.getAsBoolean();
        sent.add(full && nodeImports && !stalled ? startImport(List.copyOf(group)) : startPut(group));
    }

    /** An import that fails is repeated by block/put: the node may forbid imports, or be unable to decode these blocks. */
    private void awaitOldest(Deque<Sent> sent) {
        Sent oldest = sent.element();
        try {
            oldest.await();
        } catch (ClusterException failure) {
            if (oldest.imported().isEmpty()
                    || failure.code() == ErrorCode.TIMEOUT
                    || Thread.currentThread().isInterrupted()) {
                throw failure;
            }
            sent.remove();
            sent.addFirst(startPut(oldest.imported()));
            sent.element().await();
            if (nodeImports) {
                nodeImports = false;
                LOG.info("adds use only block/put from now on, because dag/import failed: {}", failure.getMessage());
            }
        }
        sent.remove();
    }

    private Sent startImport(List<Block> group) {
        KuboRpc.Call call = rpc.call(CarImport.COMMAND, settings.requestTimeout(), CarImport.body(group));
        return new Sent(call, readResponse(call, () -> CarImport.confirm(call, group.size())), group);
    }

    private Sent startPut(List<Block> group) {
        Format format = Format.of(group.get(0).cid());
        Set<Multihash> missing = new HashSet<>();
        MultipartBody content = new MultipartBody();
        for (Block block : group) {
            missing.add(block.cid().multihash());
            content.add(block.cid().toString(), List.of(block.data()));
        }
        KuboRpc.Call call = rpc.call(format.command(), settings.requestTimeout(), content);
        int count = group.size();
        return new Sent(call, readResponse(call, () -> answer(call, missing, count)), List.of());
    }

    private CompletableFuture<Void> readResponse(KuboRpc.Call call, Runnable check) {
        CompletableFuture<Void> stored = new CompletableFuture<>();
        Runnable reading = () -> {
            try (call) {
                check.run();
                stored.complete(null);
            } catch (RuntimeException e) {
                stored.completeExceptionally(e);
            }
        };
        try {
            answers.execute(reading);
        } catch (RejectedExecutionException busy) {
            LOG.debug("reading the response inline: {}", busy.getMessage());
            reading.run();
        }
        return stored;
    }

    private static void answer(KuboRpc.Call call, Set<Multihash> missing, int count) {
        int rows = 0;
        boolean warned = false;
        for (Map<String, Object> row = call.next(); row != null; row = call.next()) {
            if (++rows > 2 * GROUP_BLOCKS) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "the IPFS node answered the block/put of " + count + " blocks with more than "
                                + 2 * GROUP_BLOCKS + " keys");
            }
            if (!missing.remove(hashOf(KuboObjects.text(row, "Key"))) && !warned) {
                warned = true;
                LOG.warn("the IPFS node stored {} which was not sent", KuboObjects.text(row, "Key"));
            }
        }
        if (!missing.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.INTERNAL,
                    "the IPFS node did not store " + missing.size() + " of " + count
                            + " blocks that were put; one has multihash "
                            + missing.iterator().next());
        }
    }

    private static Multihash hashOf(String key) {
        try {
            return Cid.parse(key).multihash();
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, "the IPFS node answered block/put with the key \"" + key + "\"", e);
        }
    }

    /** A block's bytes, checked. Cancelling {@code caller} ends Kubo's search, and frees this thread. */
    byte[] get(Cid cid, CompletableFuture<?> caller) {
        String command = KuboRpc.command("block/get", "arg", cid.toString());
        try (KuboRpc.Call call = rpc.call(command, settings.requestTimeout())) {
            call.endWith(caller, command);
            byte[] bytes = call.block(cid);
            if (!cid.multihash().matches(bytes)) {
                throw new ClusterException(
                        ErrorCode.INTERNAL, "the IPFS node's bytes for block " + cid + " do not match it");
            }
            return bytes;
        }
    }
}
