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
package org.pinion.ipfsconnector.embedded.push;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Stream;

/**
 * The blocks that the previous holder forwards. That holder is not trusted, so a block counts only if it is the one
 * that the sender announced. For one worker thread.
 */
final class ForwardedBlocks {

    /** How long the previous holder may keep this one waiting for {@link #PROGRESS_BYTES} of announced blocks. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PROGRESS_BYTES = 1 << 20;

    private final PeerId previous;
    private final CompletableFuture<Stream> arrival;
    private final LongSupplier nanoTime;
    private @Nullable PushReader reader;
    private long waitedNanos;
    private long progressBytes;

    /** {@code arrival} completes with the stream that presents the forward key. */
    ForwardedBlocks(PeerId previous, CompletableFuture<Stream> arrival, LongSupplier nanoTime) {
        this.previous = previous;
        this.arrival = arrival;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the next block under its announced CID. The caller verifies its data.
     *
     * @throws IOException if it is late or not the announced one; no further block may be taken then
     */
    Block take(Cid announced) throws IOException, InterruptedException {
        PushReader from = reader == null ? connect() : reader;
        long began = nanoTime.getAsLong();
        long left = PATIENCE_NANOS - waitedNanos;
        PushMessage header = PushMessage.decode(from.take(left));
        if (header.type() != PushMessage.Type.BLOCK || !header.cid().equals(announced)) {
            throw new IOException("something else arrived in the place of block " + announced);
        }
        Block block = new Block(announced, from.take(left - (nanoTime.getAsLong() - began)));
        waitedNanos += nanoTime.getAsLong() - began;
        progressBytes += PushWriter.weight(block);
        if (progressBytes >= PROGRESS_BYTES) {
            progressBytes = 0;
            waitedNanos = 0;
        }
        return block;
    }

    private PushReader connect() throws IOException, InterruptedException {
        Stream stream;
        try {
            stream = arrival.get(PushDialer.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException absent) {
            throw new IOException("it did not connect within " + PushDialer.TIMEOUT.toSeconds() + " s", absent);
        }
        if (!stream.remotePeer().equals(previous)) {
            throw new IOException(stream.remotePeer() + " connected in its place");
        }
        PushReader started = PushReader.start(stream);
        reader = started;
        return started;
    }

    PeerId previous() {
        return previous;
    }
}
