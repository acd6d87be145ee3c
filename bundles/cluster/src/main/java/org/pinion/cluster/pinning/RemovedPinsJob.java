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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.internal.RemovedSharedPins;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Scan;

/** Deletes the rows of {@link RemovedSharedPins} that no review needs any more. It also runs on followers, which review nothing. Any thread. */
final class RemovedPinsJob {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** How long a row waits for an owner's record or bundle. An owner that appears later gets its pin back. */
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    private static final int MAX_WAITING = 50_000;

    private final Executors executors;
    private final Part<Datastore> store;
    private final PinWriter pins;
    private final Scan<Cid, Pin> rows;
    private final Job job;

    /** Since when each row of the last pass has waited, by the monotonic clock. */
    private Map<Cid, Long> waitedSinceNanos = Map.of();

    /** The same for the current pass. */
    private Map<Cid, Long> waitingSinceNanos = new HashMap<>();

    private boolean needsAnotherPass;

    RemovedPinsJob(LocalPeer peer, PinWriter pins) {
        executors = peer.executors();
        Part<Datastore> datastore = peer.part(Datastore.class);
        Part<PinCodec> codec = peer.part(PinCodec.class);
        store = datastore;
        this.pins = pins;
        rows = new Scan<>(
                peer.parts(),
                executors,
                after -> RemovedSharedPins.list(datastore.get(), codec.get(), after),
                Pin::cid);
        job = peer.job("owners.cleanup", JobScope.EVERY_PEER)
                .needs(store, codec)
                .debounce(INTERVAL)
                .build(run -> clean());
    }

    /** Plans a pass. Never blocks. */
    void wake() {
        job.wake();
    }

    private Next clean() {
        List<Pin> obsolete = new ArrayList<>();
        boolean ended = rows.advance(removed -> {
            if (isNeeded(removed)) {
                needsAnotherPass = true;
            } else {
                obsolete.add(removed);
            }
            return true;
        });
        if (!obsolete.isEmpty()) {
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
            obsolete.forEach(pin -> RemovedSharedPins.clear(batch, pin.cid()));
            store.get().write(batch, Datastore.Durability.LATER);
        }
        if (!ended) {
            // A row may be added behind the position of a long pass.
            needsAnotherPass = true;
            return rows.next();
        }
        Next next = needsAnotherPass ? Next.after(INTERVAL) : Next.IDLE;
        rows.seek(null);
        needsAnotherPass = false;
        waitedSinceNanos = waitingSinceNanos;
        waitingSinceNanos = new HashMap<>();
        return next;
    }

    private boolean isNeeded(Pin removed) {
        Cid cid = removed.cid();
        if (pins.read(cid).stored() != null) {
            return false;
        }
        Ownership left = pins.sources().read(PinVersions.of(cid, removed));
        if (!left.owners().isEmpty()) {
            return true;
        }
        long now = executors.nanoTime();
        long since = waitedSinceNanos.getOrDefault(cid, now);
        boolean waits =
                !left.unknown().isEmpty() && now - since < MAX_WAIT.toNanos() && waitingSinceNanos.size() < MAX_WAITING;
        if (waits) {
            waitingSinceNanos.put(cid, since);
        }
        return waits;
    }
}
