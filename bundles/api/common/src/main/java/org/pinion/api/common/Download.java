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
package org.pinion.api.common;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.ByteRange;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.http.Exchange;

/**
 * One request of {@link Downloads}. Its handler leaves the body and the sources of its blocks here, and the body is sent after the handler
 * has returned. For one thread at a time.
 */
public final class Download {
    /** A client that took longer for one write needs no prefetched blocks. */
    private static final long SLOW_NANOS = 1_000_000_000;

    private final Exchange exchange;
    private final Downloads.FailureHandler failures;
    private final DownloadThreads senders;
    private final Executors executors;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final Deque<Runnable> cleanups = new ArrayDeque<>(4);
    private final List<Runnable> trims = new ArrayList<>(2);
    private @Nullable ResponseBody body;
    private @Nullable WalkMemory walks;

    /** Null while the handler runs on a thread of the server. */
    private DownloadThreads.@Nullable Turn turn;

    private Runnable head = () -> {};

    Download(Exchange exchange, Downloads.FailureHandler failures, DownloadThreads senders, Executors executors) {
        this.exchange = exchange;
        this.failures = failures;
        this.senders = senders;
        this.executors = executors;
    }

    /** The request and its response. */
    public Exchange exchange() {
        return exchange;
    }

    /** Returns a deadline, which now ends with the client, and lets other downloads run while this one waits for a block. */
    public RequestDeadline watch(RequestDeadline deadline) {
        deadline.onBlockWait(this::waitsForBlock);
        return deadline.endingWith(exchange);
    }

    private void waitsForBlock(long nanos) {
        if (turn != null) {
            turn.waitsForBlock(nanos);
        }
    }

    /** Returns a fetcher, which is closed when the download ends, and trimmed while its client is slow. */
    public BlockFetcher keep(BlockFetcher fetcher) {
        onEnd(fetcher::close);
        onTrim(fetcher::trim);
        return fetcher;
    }

    /**
     * Returns a new filter that accepts each CID once. Its memory counts in the budget until the download ends, so it may block, and fails with
     * {@code UNAVAILABLE} if it cannot grow in time.
     */
    public Predicate<Cid> firstVisits() {
        WalkMemory memory = walks;
        if (memory == null) {
            memory = new WalkMemory(executors.memory(), () -> waitsForBlock(Long.MAX_VALUE));
            onEnd(memory::close);
            walks = memory;
        }
        return memory.firstVisits();
    }

    /** Adds what runs when the download ends, before all that was added earlier. */
    public void onEnd(Runnable cleanup) {
        cleanups.push(cleanup);
    }

    /** Adds what drops cached blocks while the download waits. */
    public void onTrim(Runnable trim) {
        trims.add(trim);
    }

    /**
     * Sets the body. If it fails, what it wrote is still sent, unless it fails with a {@link HttpStatusException} while that status can still be
     * sent.
     *
     * @param setHead sets the status and the headers; it runs just before the first byte, so that an error does not get them
     */
    public void send(ResponseBody content, Runnable setHead) {
        body = content;
        head = setHead;
    }

    /** The body for a range of a block that has just been read. The block is read again if it has to be dropped meanwhile. */
    public ResponseBody block(BlockSource source, Cid cid, byte[] data, ByteRange range) {
        AtomicReference<byte @Nullable []> cached = new AtomicReference<>(data);
        onTrim(() -> cached.set(null));
        return ResponseBody.resumable(
                range.length(),
                (out, position) -> StepwiseTask.of(() -> {
                    byte[] block = cached.get();
                    out.write(block == null ? source.get(cid) : block, (int) (range.first() + position), (int)
                            (range.length() - position));
                }));
    }

    CompletableFuture<Void> end() {
        return end;
    }

    /** Runs the handler on this thread, which also begins to send a page. Larger bodies go to the senders, so that pages do not queue behind them. */
    void start(Downloads.Handler handler) {
        guarded(() -> {
            handler.handle(this);
            ResponseBody content = body;
            if (content == null) {
                finish(null);
                return;
            }
            CompletableFuture<Reservation> wanted = exchange.reserve(content.use(), content.reservedBytes());
            if (wanted.isDone() && content.use() == MemoryUse.PAGE) {
                begin(content, wanted);
                return;
            }
            if (!wanted.isDone() || senders.isBusy()) {
                trim();
            }
            after(wanted, () -> begin(content, wanted));
        });
    }

    private void begin(ResponseBody content, CompletableFuture<Reservation> decided) throws Exception {
        Reservation granted;
        try {
            granted = decided.join();
        } catch (CompletionException refused) {
            // The server reports this in the same way for every API.
            finish(refused);
            return;
        }
        BodySender sender = new BodySender(exchange, content, granted, head, this::trim, executors.memory());
        onEnd(sender::close);
        proceed(sender, sender.sendSome());
    }

    private void proceed(BodySender sender, @Nullable CompletableFuture<Void> write) {
        if (write == null) {
            finish(null);
            return;
        }
        long paused = executors.nanoTime();
        after(write, () -> {
            Exchanges.await(write);
            if (executors.nanoTime() - paused > SLOW_NANOS) {
                trim();
            }
            proceed(sender, sender.sendSome());
        });
    }

    private interface Work {
        void run() throws Exception;
    }

    private void after(CompletableFuture<?> awaited, Work work) {
        var unused = awaited.whenComplete((result, failure) -> submit(senders, () -> guarded(work)));
    }

    /** Ends the download if the task is refused or dropped. */
    void submit(DownloadThreads threads, Runnable task) {
        threads.submit(
                given -> {
                    turn = given;
                    task.run();
                },
                this::finish);
    }

    private void guarded(Work work) {
        try {
            work.run();
        } catch (Exception failure) {
            release();
            try {
                failures.handle(failure);
                finish(null);
            } catch (IOException | RuntimeException unreported) {
                finish(unreported);
            }
        }
    }

    private void trim() {
        trims.forEach(Runnable::run);
    }

    private void release() {
        while (!cleanups.isEmpty()) {
            cleanups.pop().run();
        }
    }

    private void finish(@Nullable Throwable failure) {
        release();
        if (failure == null) {
            end.complete(null);
        } else {
            end.completeExceptionally(failure);
        }
    }
}
