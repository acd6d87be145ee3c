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
package org.pinion.buckets;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.UsageSource;
import org.pinion.spi.exec.Executors;

/** The bytes that each user has in buckets. Sums are computed when a quota asks, and for a twentieth of the time at most. Thread-safe; blocks. */
final class BucketUsage implements UsageSource {
    private static final int REST_FACTOR = 20;

    private final BucketTables tables;
    private final Executors executors;
    private final AtomicBoolean isOutdated = new AtomicBoolean(true);
    private final AtomicBoolean isCounting = new AtomicBoolean();
    private volatile @Nullable Sums sums;

    private record Sums(Map<String, Long> bytes, long restsUntilNanos) {}

    BucketUsage(BucketTables tables, Executors executors) {
        this.tables = tables;
        this.executors = executors;
        tables.owners().listen(key -> isOutdated.set(true));
        tables.owners().storage().listen(() -> isOutdated.set(true));
    }

    /** Counts a write of this peer at once, so that a client cannot outrun the next sum. */
    void added(OwnerRow owner) {
        Sums known = sums;
        if (known != null && !owner.user().isEmpty()) {
            known.bytes.merge(owner.user(), owner.bytes(), Long::sum);
        }
    }

    @Override
    public Map<String, Long> bytesByUser() {
        Sums known = sums;
        boolean isDue = known == null || (isOutdated.get() && executors.nanoTime() - known.restsUntilNanos >= 0);
        boolean counts = isDue && isCounting.compareAndSet(false, true);
        try {
            return Collections.unmodifiableMap((known == null || counts ? count() : known).bytes);
        } finally {
            if (counts) {
                isCounting.set(false);
            }
        }
    }

    private Sums count() {
        long began = executors.nanoTime();
        Map<String, Long> bytes = new ConcurrentHashMap<>();
        isOutdated.set(false);
        try {
            tables.owners()
                    .scan("")
                    .filter(owner -> !owner.user().isEmpty())
                    .forEach(owner -> bytes.merge(owner.user(), owner.bytes(), Long::sum));
        } catch (RuntimeException e) {
            isOutdated.set(true);
            throw e;
        }
        long ended = executors.nanoTime();
        Sums counted = new Sums(bytes, ended + REST_FACTOR * (ended - began));
        sums = counted;
        return counted;
    }
}
