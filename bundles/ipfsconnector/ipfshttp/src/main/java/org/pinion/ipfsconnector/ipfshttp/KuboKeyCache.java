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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.exec.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kubo's cache of the blocks that it has. Kubo skips {@code block/put} for a block in this cache, and otherwise overwrites
 * the stored block atomically. No command clears the cache, so this class displaces its entries by looking up blocks that
 * do not exist, which changes nothing on the disk. Thread-safe; calls block.
 *
 * @spec https://github.com/ipfs/kubo/blob/master/docs/config.md#datastoreblockkeycachesize
 */
final class KuboKeyCache {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");
    private static final long DEFAULT_ENTRIES = 65_536;
    private static final long MAX_ENTRIES = 4 * DEFAULT_ENTRIES;

    /** An eviction keeps Kubo busy for a while, and serves all blocks that were found damaged before it. */
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(10);

    private final KuboRpc rpc;
    private final Duration timeout;
    private final Executors executors;
    private long notBeforeNanos;

    KuboKeyCache(KuboRpc rpc, Duration timeout, Executors executors) {
        this.rpc = rpc;
        this.timeout = timeout;
        this.executors = executors;
        notBeforeNanos = executors.nanoTime();
    }

    /** Evicts all entries; returns false if that was done too recently, or if the cache is too large for it. */
    synchronized boolean evictAll() {
        long began = executors.nanoTime();
        if (began - notBeforeNanos < 0) {
            return false;
        }
        long entries = entries();
        if (entries > MAX_ENTRIES) {
            return false;
        }
        LOG.info("evicting the {} entries of Kubo's block key cache, so that it overwrites a corrupt block", entries);
        for (long i = 0; i < entries; i++) {
            byte[] seed = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(began)
                    .putLong(i)
                    .array();
            Cid absent = Cid.v1(Cid.RAW, Multihash.sha256(seed));
            // It is a 2Q cache: only a key that is used twice displaces other such keys.
            lookUp(absent);
            lookUp(absent);
        }
        notBeforeNanos = executors.nanoTime() + MIN_INTERVAL.toNanos();
        return true;
    }

    private long entries() {
        try {
            Map<String, Object> setting =
                    rpc.one(KuboRpc.command("config", "arg", "Datastore.BlockKeyCacheSize"), timeout);
            return setting.get("Value") instanceof Number number ? number.longValue() : DEFAULT_ENTRIES;
        } catch (KuboException notSet) {
            return DEFAULT_ENTRIES;
        }
    }

    private void lookUp(Cid absent) {
        try {
            rpc.one(KuboRpc.command("block/stat", "arg", absent.toString(), "offline", "true"), timeout);
        } catch (KuboException notFound) {
            LOG.trace("{}", notFound.getMessage());
        }
    }
}
