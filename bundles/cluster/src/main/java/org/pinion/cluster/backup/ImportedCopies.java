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
package org.pinion.cluster.backup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.common.Waits;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.ContentWait;

/**
 * Waits until the imported pins of objects and versions are stored, and names the others. A key or a name promises its content, whereas any
 * other pin is only the wish for it. For one import; blocks.
 *
 * @spec bundles/claims/README.md "Imports"
 */
final class ImportedCopies {
    private static final int PAGE = 1024;
    private static final Set<String> KINDS = Set.of("object", "version", "name");
    private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(1);

    /** Time enough for the holders to report, which each page gets. */
    private static final Duration FIRST_REPORT = Duration.ofSeconds(2);

    private final Part<PinState> state;
    private final Part<PinStorage> storage;
    private final Consumer<NotRestored> missing;
    private final List<Pin> page = new ArrayList<>();
    private final ContentWait wait = ContentWait.forCopies();

    private record Watched(Pin pin, StorageWatch watch) {
        StorageStatus copies() {
            return Waits.await(watch.next(Duration.ZERO), STATUS_TIMEOUT, "asking for the copies of " + pin.cid());
        }
    }

    ImportedCopies(Part<PinState> state, Part<PinStorage> storage, Consumer<NotRestored> missing) {

        this.state = state;
        this.storage = storage;
        this.missing = missing;
    }

    /** Notes a saved pin, and returns whether it is time for {@link #awaitAll}. */
    boolean add(Pin saved) {
        if (OwnerMarks.of(saved).listed().stream().anyMatch(owner -> KINDS.contains(owner.kind()))) {
            page.add(saved);
        }
        return page.size() >= PAGE;
    }

    /** Waits for the pins that were noted, which have to be written by now. */
    void awaitAll() {
        List<Watched> open = new ArrayList<>();
        try {
            for (Pin saved : page) {
                if (state.get().contains(saved.cid())) {
                    open.add(new Watched(saved, storage.get().watch(saved.cid())));
                }
            }
            List<Watched> lacking = new ArrayList<>(open);
            wait.await(
                    () -> lacking.removeIf(one -> one.copies().isStored()), any -> List.copyOf(lacking), FIRST_REPORT);
            lacking.forEach(one -> missing.accept(new NotRestored(
                    one.pin.options().name() + " with the content " + one.pin.cid(),
                    NotRestored.lacksCopies(one.copies()),
                    one.pin.type() != PinType.META)));
        } finally {
            open.forEach(one -> one.watch.close());
            page.clear();
        }
    }
}
