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
package org.pinion.spi.informer.internal;

import java.util.concurrent.atomic.AtomicLong;
import org.pinion.spi.part.Part;

/** Counts what changes an IPFS node's store; every n-th makes the informers measure. Any thread. */
public final class InformerTicks {
    private volatile long interval;
    private final AtomicLong count = new AtomicLong();
    private final Part<InformerTrigger> trigger;

    /**
     * Counts from nothing, and asks whatever lets the informers measure at that time.
     *
     * @param interval n; 0 = never
     */
    public InformerTicks(long interval, Part<InformerTrigger> trigger) {
        this.interval = interval;
        this.trigger = trigger;
    }

    /** Counts to another number from now on; 0 = never. */
    public void every(long changed) {
        interval = changed;
    }

    /** A pin begins or ends, a stream of blocks or a collection is over. */
    public void tick() {
        long every = interval;
        if (every == 0 || count.incrementAndGet() % every != 0) {
            return;
        }
        InformerTrigger there = trigger.now();
        if (there != null) {
            there.measureSoon();
        }
    }
}
