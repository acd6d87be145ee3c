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
package org.pinion.ipfsconnector.embedded.network;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads blocks locally, or else fetches and stores them. {@link #get} blocks, so only workers may call it. */
public final class NetworkReader implements BlockSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    private final Blockstore store;
    private final IpfsNetwork network;
    private final Duration timeout;

    public NetworkReader(Blockstore store, IpfsNetwork network, Duration timeout) {
        this.store = store;
        this.network = network;
        this.timeout = timeout;
    }

    /** Returns the block's bytes; fails with {@code TIMEOUT} if no node sends it. */
    @Override
    public byte[] get(Cid cid) {
        byte[] here = store.get(cid);
        if (here != null) {
            return here;
        }
        CompletableFuture<byte[]> want = network.want(cid, timeout);
        try {
            byte[] data = want.get();
            keep(new Block(cid, data));
            return data;
        } catch (ExecutionException e) {
            throw notFetched(cid, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            want.cancel(false);
            throw new ClusterException(ErrorCode.UNAVAILABLE, "fetching block " + cid + " was stopped", e);
        }
    }

    /**
     * Reads a block locally, or else fetches and stores it, without blocking a thread. Cancelling the future withdraws
     * the request.
     *
     * @param workers run the disk I/O
     */
    public CompletableFuture<byte[]> fetch(Cid cid, Workers workers) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        CompletableFuture<Void> looking = workers.call(IpfsNetwork.BUSY, () -> {
            byte[] here = store.get(cid);
            if (here != null) {
                result.complete(here);
                return null;
            }
            CompletableFuture<byte[]> want = network.want(cid, timeout);
            result.whenComplete((data, failure) -> want.cancel(false));
            want.whenComplete((data, failure) -> fetched(cid, data, failure, workers, result));
            return null;
        });
        looking.whenComplete((none, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private void fetched(
            Cid cid,
            byte @Nullable [] data,
            @Nullable Throwable failure,
            Workers workers,
            CompletableFuture<byte[]> result) {
        if (data != null) {
            workers.call(IpfsNetwork.BUSY, result, () -> {
                keep(new Block(cid, data));
                return data;
            });
        } else if (failure != null) {
            result.completeExceptionally(notFetched(cid, failure));
        }
    }

    static ClusterException notFetched(Cid cid, Throwable failure) {
        return new ClusterException(
                ErrorCode.TIMEOUT,
                "block " + cid + " is not here and could not be fetched: "
                        + ClusterException.of(failure).getMessage(),
                failure);
    }

    /** Stores a fetched block if there is space for it. */
    public void keep(Block block) {
        try {
            store.cache(block);
        } catch (ClusterException full) {
            LOG.debug("fetched block {} is not kept: {}", block.cid(), full.getMessage());
        }
    }
}
