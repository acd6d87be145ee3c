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
package org.pinion.api.restapi;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.common.BoundedMap;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.placement.PlacementRules;

/**
 * Keeps the listed paths of one request readable: the caller gets a direct pin of each directory and HAMT shard on the way, with at least
 * the replication and the expiry of the pin at the end. Blocks; not thread-safe.
 */
final class PathPins {

    private static final Duration WAIT = Duration.ofSeconds(120);
    private static final int MAX_BLOCKS = 256;
    private static final int MAX_CACHED_BLOCKS = 8;
    private static final int MAX_REMEMBERED_PINS = 16_384;

    private final BulkChanges.Services services;
    private final Caller caller;
    private final boolean dryRun;
    private final Map<Cid, byte[]> cache = new BoundedMap<>(MAX_CACHED_BLOCKS, true);
    private final Map<Cid, PinTerms> written = new BoundedMap<>(MAX_REMEMBERED_PINS, true);

    PathPins(BulkChanges.Services services, Caller caller, boolean dryRun) {
        this.services = services;
        this.caller = caller;
        this.dryRun = dryRun;
    }

    /** The blocks that a reader of a path needs before its target. The IPFS node has just fetched them to resolve it. */
    Set<Cid> blocksAlong(IpfsPath listed, Cid target) {
        IpfsPath path = listed;
        if (listed.namespace() == IpfsPath.Namespace.IPNS) {
            String name = "/ipns/" + listed.rootText();
            Cid root = Waits.await(services.swarm().call(node -> node.resolve(name)), WAIT, "resolving " + name);
            path = IpfsPath.parse("/ipfs/" + root).append(listed.names());
        }
        Set<Cid> blocks = new LinkedHashSet<>();
        try {
            ResolvedPath resolved = new PathResolver(cid -> {
                        if (blocks.add(cid) && blocks.size() > MAX_BLOCKS) {
                            throw new IOException(
                                    "it passes more than " + MAX_BLOCKS + " blocks; list its root instead");
                        }
                        return cache.computeIfAbsent(cid, this::read);
                    })
                    .resolve(path);
            if (!resolved.target().multihash().equals(target.multihash())) {
                throw new IOException("it now leads to " + resolved.target() + "; run the list again");
            }
            blocks.addAll(resolved.blocks());
            blocks.remove(resolved.target());
            return blocks;
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
    }

    private byte[] read(Cid cid) {
        return Waits.awaitOrCancel(
                services.blocks().call(node -> node.getBlock(cid)), WAIT, "reading the block " + cid);
    }

    /**
     * Pins one block of a path, without weakening a pin that it has.
     *
     * @param target the options of the pin at the end of the path
     * @return whether a pin was added or strengthened, or would be in a dry run
     */
    boolean keep(Cid block, IpfsPath path, PinOptions target) {
        PinTerms needed = PinTerms.of(target);
        PinTerms earlier = written.get(block);
        if (earlier != null && covers(earlier, needed)) {
            return false;
        }
        Pin stored = current(services.pinset().get(caller).get(block).orElse(null));
        boolean isOperator = CallerPart.isOperator(caller);
        Pin own = stored != null && isOperator ? current(OwnerMarks.of(stored).operators()) : stored;
        if (stored != null && stored.type() != PinType.DATA && own == null) {
            // Sharded content cannot have a direct pin beside it.
            merge(block, needed.replicatedAs(PinTerms.of(stored.options())));
        } else if (own == null) {
            add(block, newOptions(path, target, stored), stored != null);
        } else {
            PinTerms has = PinTerms.of(own.options());
            needed = own.type() == PinType.DATA && own.maxDepth() == 0
                    ? has.strongest(needed)
                    : requireLasting(block, has, needed);
            if (covers(has, needed)) {
                // A manager sees the shared pin, which may be only that of other owners.
                if (!isOperator && caller.seesAllPins() && OwnerMarks.isMarked(own)) {
                    merge(block, has);
                    written.put(block, has);
                }
                return false;
            }
            merge(block, needed);
        }
        written.put(block, needed);
        return earlier == null;
    }

    private @Nullable Pin current(@Nullable Pin pin) {
        return pin == null || pin.isExpired(services.clock().instant()) ? null : pin;
    }

    /** Stronger terms for a recursive pin would apply to everything below it, which nobody has asked for. */
    private static PinTerms requireLasting(Cid block, PinTerms has, PinTerms needed) {
        if (!covers(has, needed.replicatedAs(has))) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the recursive pin of " + block + " expires earlier, at " + has.end()
                            + "; extend that pin and run the list again");
        }
        return has;
    }

    /** The pin set stores whole seconds. */
    private static boolean covers(PinTerms has, PinTerms needed) {
        PinTerms both = has.strongest(needed);
        Instant end = has.end();
        Instant neededEnd = both.end();
        return both.min() == has.min()
                && both.max() == has.max()
                && (end == null || (neededEnd != null && neededEnd.getEpochSecond() == end.getEpochSecond()));
    }

    /** A shared pin shows the operator's name and metadata, so those of its other owners are taken over. */
    private static PinOptions newOptions(IpfsPath path, PinOptions target, @Nullable Pin others) {
        PinOptions shown =
                others == null ? PinOptions.NONE : OwnerMarks.strip(others).options();
        Map<String, String> metadata = new TreeMap<>(target.metadata());
        metadata.keySet().removeIf(key -> others != null || !key.startsWith(PlacementRules.METADATA_PREFIX));
        metadata.putAll(shown.metadata());
        metadata.put(PinMerge.PATH_KEY, path.rootText());
        return PinTerms.of(target)
                .applyTo(PinOptions.NONE)
                .name(shown.name())
                .mode(PinMode.DIRECT)
                .metadata(metadata)
                .origins(target.origins())
                .userAllocations(target.userAllocations())
                .build();
    }

    private void add(Cid block, PinOptions options, boolean hasOtherOwners) {
        Pin pin = Pin.of(block, options);
        if (!dryRun) {
            // A merge would take over the recursive mode of the other owners.
            await(
                    block,
                    hasOtherOwners
                            ? services.pinset().call(caller, pins -> pins.pin(pin))
                            : services.merger().call(caller, pins -> pins.merge(pin, PinMerge.KEEP)));
        }
    }

    private void merge(Cid block, PinTerms terms) {
        Pin pin = Pin.of(
                block, terms.applyTo(PinOptions.NONE).mode(PinMode.DIRECT).build());
        if (!dryRun) {
            await(
                    block,
                    services.merger().call(caller, pins -> pins.merge(pin, new PinMerge(Set.of("expire-at"), true))));
        }
    }

    private static void await(Cid block, CompletionStage<?> write) {
        Waits.await(write, WAIT, "pinning " + block);
    }
}
