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
package org.pinion.maintenance.sizes;

import java.util.List;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;

/** Writes the sizes of pins into the store of a benchmark's stopped peer. It is in this package to use {@link SizeLedger}. */
public final class SizePreload {
    private final SizeLedger ledger;

    /** The pin set must be empty. */
    public SizePreload(Parts parts, Executors executors) {
        ledger = new SizeLedger(executors, parts, new SizeStore(parts.of(Datastore.class)));
        ledger.write(ledger.poll(1), List.of());
    }

    /** Records the same size for all pins that were added since the last call. */
    public void measured(List<Pin> pins, long bytes) {
        ledger.write(
                ledger.poll(pins.size()),
                pins.stream()
                        .map(pin ->
                                new SizeLedger.Item(pin.cid(), SizeStore.Saved.ABSENT, pin, SizeRow.exact(pin, bytes)))
                        .toList());
    }
}
