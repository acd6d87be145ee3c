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
import java.util.function.BooleanSupplier;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.ClusterReads;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.store.NameOptions;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;

/** Decides whether content may go live. Thread-safe; blocks. */
public final class ContentCheck {
    private static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(30);

    /** A dataset can have too many entries to read them all, which must not prevent publishing it. */
    private static final Duration WALK_TIME = Duration.ofSeconds(30);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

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

    /**
     * Checks replicated content as the gateway would serve it.
     *
     * @return a warning if only a part was checked; otherwise empty
     * @throws ClusterException with the faults, or if a block cannot be read
     */
    public String inspect(Cid root, NameOptions options, BooleanSupplier isCancelled) {
        if (root.codec() != Cid.DAG_PB) {
            return "";
        }
        SiteInspection.Report report = report(root, options, isCancelled);
        if (report.faultCount() > 0) {
            long unlisted = report.faultCount() - report.faults().size();
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    String.join(". ", report.faults()) + (unlisted == 0 ? "" : ". And " + unlisted + " more")
                            + ". To publish it as it is, pass --no-check");
        }
        return report.isComplete()
                ? ""
                : "Warning: the folder is too large or too deep to check completely; only " + report.entries()
                        + " entries were checked.";
    }

    private SiteInspection.Report report(Cid root, NameOptions options, BooleanSupplier isCancelled) {
        long endNanos = executors.nanoTime() + WALK_TIME.toNanos();
        try (ClusterReads.Reader origin = reads.get().open(BLOCK_TIMEOUT, /* usesNetwork= */ false);
                BlockFetcher fetcher = new BlockFetcher(origin, RequestDeadline.after(TIMEOUT, executors))) {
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
