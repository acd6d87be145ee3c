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
package org.pinion.access.requests;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;

/**
 * Walks all requests and their ends after the start and then every hour, for whatever no listener has reported, and deletes old
 * ends. Blocks; for one thread, except {@link #request}.
 */
final class RequestSweep {
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);

    /** A pin that still lists a request whose end is older stays pinned. */
    private static final Duration KEEP_ENDS = Duration.ofDays(30);

    private static final int PAGE = 1_000;

    private final RequestServices services;
    private final RequestRecords records;
    private final Executors executors;
    private final Consumer<Cid> check;
    private final Part<PinOwners> owners;
    private final BooleanSupplier stopped;
    private volatile boolean wanted;
    private long sweptNanos;
    private @Nullable String sweepPosition;
    private int endPart = RequestRecords.END_PARTS;

    /** {@code check} deletes what is left of the ended requests for a CID. */
    RequestSweep(RequestServices services, Consumer<Cid> check, BooleanSupplier stopped) {
        this.services = services;
        records = services.records();
        executors = services.executors();
        this.check = check;
        owners = services.parts().of(PinOwners.class);
        this.stopped = stopped;
    }

    /** Has another walk start as soon as the current one is over. */
    void request() {
        wanted = true;
    }

    /** Looks at a page of all requests and of their ends. */
    void step() {
        String position = sweepPosition;
        if (position == null && endPart == RequestRecords.END_PARTS) {
            if (!wanted && executors.nanoTime() - sweptNanos < SWEEP_INTERVAL.toNanos()) {
                return;
            }
            wanted = false;
            sweptNanos = executors.nanoTime();
            position = "";
            endPart = 0;
        }
        if (position != null) {
            List<RequestRows.Listed> page = services.rows().page(RequestRows.ALL, position, PAGE);
            sweepPosition = page.size() < PAGE ? null : page.get(PAGE - 1).position();
            page.stream().map(listed -> listed.request().cid()).distinct().forEach(owners.get()::review);
        }
        for (int seen = 0; seen < PAGE && endPart < RequestRecords.END_PARTS && !stopped.getAsBoolean(); ) {
            seen += sweepEnds(endPart++);
        }
    }

    private int sweepEnds(int part) {
        Instant old = owners.get().agreedTime().map(now -> now.minus(KEEP_ENDS)).orElse(Instant.MIN);
        boolean settled = false;
        List<RequestRecords.End> forgotten = new ArrayList<>();
        int seen = 0;
        Cid last = null;
        try (Cursor<RequestRecords.End> ends = records.ends(part)) {
            for (RequestRecords.End end = ends.next();
                    end != null && !stopped.getAsBoolean();
                    end = ends.next(), seen++) {
                if (last == null || !end.cid().equals(last)) {
                    last = end.cid();
                    check.accept(last);
                    settled = owners.get().review(last);
                }
                if (end.time().isBefore(old) && forgotten.size() < PAGE && settled) {
                    forgotten.add(end);
                }
            }
        }
        records.forget(forgotten);
        return seen;
    }
}
