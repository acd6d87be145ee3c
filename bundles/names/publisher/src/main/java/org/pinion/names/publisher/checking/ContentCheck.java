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
package org.pinion.names.publisher.checking;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.ClusterReads;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameOptions;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;

/** Decides whether content may go live. Thread-safe; blocks. */
public final class ContentCheck {
    private static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(30);

    /** The limits of the check that a response's status waits for. */
    private static final Duration EARLY_TIME = Duration.ofSeconds(30);

    private static final Duration EARLY_BLOCK_TIMEOUT = Duration.ofSeconds(3);

    /** A check gets this long even if replication has used up the publish's time. */
    private static final Duration MIN_TIME = Duration.ofMinutes(1);

    /** Each link and rule is resolved from the root, whose blocks may be on another peer. */
    private static final int CACHED_BLOCKS = 16;

    private final Part<ClusterReads> reads;
    private final Denylist denylist;
    private final Executors executors;

    /** Looks its services up when they are needed. */
    public ContentCheck(Parts parts, Executors executors) {
        this.executors = executors;
        reads = parts.of(ClusterReads.class);
        denylist = new Guards(parts).denylist();
    }

    /** Fails with status 410 if a denylist blocks the root. The pin set does not refuse content that it has already. */
    public void requireNotBlocked(String name, Cid root) {
        if (denylist.blocks(root) || denylist.blocks(IpfsPath.parse("/ipfs/" + root))) {
            throw new HttpStatusException(
                    410,
                    root + " " + Denylist.REFUSAL + "; choose another version from \"names history " + name + "\"");
        }
    }

    /** As {@link #inspect}, before replication. Empty if the content is not in the cluster yet, or takes longer. */
    public Optional<String> inspectEarly(Cid root, NameOptions options, BooleanSupplier isCancelled) {
        try {
            return passes(root, options, EARLY_TIME, EARLY_BLOCK_TIMEOUT, isCancelled);
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Checks all of replicated content as the gateway would serve it, and returns a warning or the empty string.
     *
     * @throws ClusterException with the faults, if a block cannot be read, or if the time is too short
     */
    public String inspect(Cid root, NameOptions options, Duration timeLeft, BooleanSupplier isCancelled) {
        Duration time = timeLeft.compareTo(MIN_TIME) > 0 ? timeLeft : MIN_TIME;
        Optional<String> warning = passes(root, options, time, BLOCK_TIMEOUT, isCancelled);
        if (warning.isEmpty() && !isCancelled.getAsBoolean()) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the folder is too large to check within " + time.toSeconds()
                            + " s; raise --wait-timeout, or pass --no-check");
        }
        return warning.orElse("");
    }

    /** The warning about content that has passed; no value if the time has run out. */
    private Optional<String> passes(
            Cid root, NameOptions options, Duration time, Duration blockTimeout, BooleanSupplier isCancelled) {
        if (root.codec() != Cid.DAG_PB) {
            return Optional.of("");
        }
        SiteInspection.Report report = report(root, options, time, blockTimeout, isCancelled);
        if (report.faultCount() > 0) {
            long unlisted = report.faultCount() - report.faults().size();
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    String.join(". ", report.faults()) + (unlisted == 0 ? "" : ". And " + unlisted + " more")
                            + ". To publish it as it is, pass --no-check");
        }
        return report.isComplete() ? Optional.of(report.warning()) : Optional.empty();
    }

    private SiteInspection.Report report(
            Cid root, NameOptions options, Duration time, Duration blockTimeout, BooleanSupplier isCancelled) {
        long endNanos = executors.nanoTime() + time.toNanos();
        try (ClusterReads.Reader origin = reads.get().open(blockTimeout, /* usesNetwork= */ false);
                BlockFetcher fetcher =
                        new BlockFetcher(origin, RequestDeadline.after(time.plus(blockTimeout), executors))) {
            Map<Cid, byte[]> cache = new BoundedMap<>(CACHED_BLOCKS, true);
            BlockSource blocks = cid -> cache.computeIfAbsent(cid, fetcher::getWithoutChildren);
            return new SiteInspection(
                            blocks,
                            root,
                            options,
                            () -> executors.nanoTime() - endNanos < 0 && !isCancelled.getAsBoolean())
                    .run();
        } catch (IOException | ClusterException | KuboApiException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the content could not be checked: " + e.getMessage()
                            + ". To publish it unchecked, pass --no-check",
                    e);
        }
    }
}
