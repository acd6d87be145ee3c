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
package org.pinion.adder;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.toolkit.internal.UploadedBlocks;

/**
 * Remembers what restricted users have sent, so that they can resume a broken upload, and publish one that has no pin. A user's
 * blocks are forgotten a day after their last upload, or when the memory is needed for those of others. Thread-safe.
 */
final class SentBlocks implements UploadedBlocks {
    private static final long LIFETIME_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long MAX_BLOCKS =
            Math.min(1 << 23, Runtime.getRuntime().maxMemory() / 1000);

    /** What an empty set takes, counted in blocks. */
    private static final int SET_WEIGHT = 256;

    private final LongSupplier nanos;

    /** The user who has sent nothing for the longest time comes first. */
    private final Map<String, Sent> byUser = new LinkedHashMap<>();

    private long weight;

    private static final class Sent {
        final CidSet blocks = new CidSet();
        long weight;
        long lastNanos;
    }

    SentBlocks(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** The user has sent the block, and has sent or may read everything below it. */
    synchronized void add(String user, Cid block) {
        // Such a CID can be as large as its block, and its links show who may read it.
        if (block.multihash().code() == Multihash.IDENTITY) {
            return;
        }
        dropOldest();
        Sent sent = Objects.requireNonNullElseGet(byUser.remove(user), Sent::new);
        int added = (sent.weight == 0 ? SET_WEIGHT : 0) + (sent.blocks.add(block.toV1()) ? 1 : 0);
        sent.weight += added;
        weight += added;
        sent.lastNanos = nanos.getAsLong();
        byUser.put(user, sent);
    }

    private void dropOldest() {
        for (Iterator<Sent> all = byUser.values().iterator(); all.hasNext(); ) {
            Sent oldest = all.next();
            if (weight < MAX_BLOCKS && nanos.getAsLong() - oldest.lastNanos < LIFETIME_NANOS) {
                return;
            }
            weight -= oldest.weight;
            all.remove();
        }
    }

    @Override
    public synchronized boolean isSentBy(String user, Cid block) {
        dropOldest();
        Sent sent = byUser.get(user);
        return sent != null && sent.blocks.contains(block.toV1());
    }
}
