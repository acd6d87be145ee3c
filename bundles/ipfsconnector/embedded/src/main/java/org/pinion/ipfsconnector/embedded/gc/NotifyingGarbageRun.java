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
package org.pinion.ipfsconnector.embedded.gc;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.informer.InformerTicks;
import org.pinion.spi.ipfsconnector.GarbageRun;

/** A garbage collection that triggers the informers when it is closed, so that they report the freed space. */
public final class NotifyingGarbageRun implements GarbageRun {
    private final GarbageCollector collector;
    private final InformerTicks ticks;
    private boolean closed;

    public NotifyingGarbageRun(GarbageCollector collector, InformerTicks ticks) {
        this.collector = collector;
        this.ticks = ticks;
    }

    @Override
    public @Nullable Removed next() {
        return collector.next();
    }

    @Override
    public long heldBack() {
        return collector.heldBack();
    }

    @Override
    public void close() {
        collector.close();
        if (!closed) {
            closed = true;
            ticks.tick();
        }
    }
}
