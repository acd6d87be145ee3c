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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.lists.ListItem;
import org.pinion.lists.ListReport;
import org.pinion.lists.ListSelection;
import org.pinion.lists.PinListReader;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.internal.PinParameters;

/**
 * Runs one bulk request on its worker thread. An item passes two bounded queues, in the order of the list: its path is resolved,
 * and then its change is made. Results are written while the list is still being read.
 */
final class BulkPipeline {
    private static final int MAX_RESOLVING = 32;
    private static final int MAX_CHANGING = 512;
    private static final long WAIT_SECONDS = 120;

    /** An item in a queue. The future is that of the queue's step. */
    private record Pending<T>(ListItem item, @Nullable Cid cid, CompletableFuture<T> future, long startNanos) {}

    private final BulkChanges changes;
    private final @Nullable PathPins paths;
    private final BulkResponse response;
    private final Executors executors;
    private final Deque<Pending<Cid>> resolving = new ArrayDeque<>();
    private final Deque<Pending<BulkChanges.Outcome>> changing = new ArrayDeque<>();
    private final Map<Cid, CompletableFuture<?>> changingCids = new HashMap<>();

    /** A request that unpins has no {@code paths}. */
    BulkPipeline(BulkChanges changes, @Nullable PathPins paths, BulkResponse response, Executors executors) {
        this.changes = changes;
        this.paths = paths;
        this.response = response;
        this.executors = executors;
    }

    void run(InputStream body, Charset charset, ListSelection selection) throws IOException {
        InputStream flushing = new FilterInputStream(body) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (in.available() == 0) {
                    // The client may be waiting for these results before it sends more.
                    drain();
                    response.flush();
                }
                return in.read(target, offset, length);
            }
        };
        ListReport report = PinListReader.read(flushing, charset, selection, executors.clock(), this::accept);
        drain();
        response.finish(report);
    }

    private void accept(ListItem item) {
        CompletableFuture<Cid> cid = item instanceof ListItem.Entry entry
                ? attempt(() -> changes.resolve(entry.path()))
                : new CompletableFuture<>();
        resolving.add(new Pending<>(item, null, cid, executors.nanoTime()));
        while (resolving.size() >= MAX_RESOLVING || (!resolving.isEmpty() && isResolved(resolving.element()))) {
            startOldest();
        }
    }

    private static boolean isResolved(Pending<Cid> pending) {
        return !(pending.item instanceof ListItem.Entry) || pending.future.isDone();
    }

    private void startOldest() {
        Pending<Cid> pending = resolving.remove();
        Cid cid = null;
        CompletableFuture<BulkChanges.Outcome> outcome = new CompletableFuture<>();
        if (pending.item instanceof ListItem.Entry entry) {
            try {
                cid = await(pending);
            } catch (ExecutionException e) {
                outcome.completeExceptionally(ClusterException.of(e));
            }
            if (cid != null) {
                outcome = start(entry, cid);
            }
        }
        changing.add(new Pending<>(pending.item, cid, outcome, executors.nanoTime()));
        if (changing.size() >= MAX_CHANGING) {
            finishOldest();
        }
    }

    private CompletableFuture<BulkChanges.Outcome> start(ListItem.Entry entry, Cid cid) {
        // A CID that is listed twice has to see its first change, or it would not keep those options.
        while (changingCids.containsKey(cid)) {
            finishOldest();
        }
        CompletableFuture<BulkChanges.Outcome> outcome = attempt(() -> changes.start(entry, cid));
        changingCids.put(cid, outcome);
        return outcome;
    }

    private void finishOldest() {
        Pending<BulkChanges.Outcome> pending = changing.remove();
        long line = pending.item.line();
        if (pending.item instanceof ListItem.Invalid invalid) {
            response.failed(line, null, PinParameters.bad(invalid.reason()));
        } else if (pending.item instanceof ListItem.Skipped skipped) {
            response.skipped(skipped);
        } else if (pending.item instanceof ListItem.LeftOut leftOut) {
            response.leftOut(leftOut);
        } else if (pending.item instanceof ListItem.Incomplete incomplete) {
            response.incomplete(incomplete);
        } else if (pending.item instanceof ListItem.Entry entry) {
            try {
                BulkChanges.Outcome outcome = await(pending);
                if (!entry.path().names().isEmpty()) {
                    keepPath(entry.path(), outcome.pin());
                }
                response.succeeded(line, outcome);
            } catch (ExecutionException e) {
                response.failed(line, pending.cid, ClusterException.of(e));
            }
            changingCids.remove(pending.cid);
        }
    }

    private void keepPath(IpfsPath path, Pin target) throws ExecutionException {
        if (paths == null) {
            response.unpinnedPath();
            return;
        }
        try {
            for (Cid block : paths.blocksAlong(path, target.cid())) {
                // A later item can be this very block, whose pin has to be seen.
                CompletableFuture<?> listed = changingCids.get(block);
                if (listed != null) {
                    Waits.await(
                            listed.handle((outcome, failure) -> true),
                            Duration.ofSeconds(WAIT_SECONDS),
                            "pinning " + block);
                }
                if (paths.keep(block, path, target.options())) {
                    response.pinnedPathBlock();
                }
            }
        } catch (ClusterException e) {
            throw new ExecutionException(new ClusterException(
                    e.code(), "only the content is kept, and not its path " + path + ": " + e.getMessage(), e));
        }
    }

    private void drain() {
        while (!resolving.isEmpty()) {
            startOldest();
        }
        while (!changing.isEmpty()) {
            finishOldest();
        }
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletionStage<T>> step) {
        try {
            return step.get().toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The time counts from the start of the step, so that the waits of a full queue do not add up. */
    private <T> T await(Pending<T> pending) throws ExecutionException {
        long left = TimeUnit.SECONDS.toNanos(WAIT_SECONDS) - (executors.nanoTime() - pending.startNanos);
        try {
            return pending.future.get(left, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new ExecutionException(
                    new ClusterException(ErrorCode.TIMEOUT, "no result within " + WAIT_SECONDS + " s", e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted while waiting for results", e);
        }
    }
}
