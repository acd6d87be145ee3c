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
package org.pinion.webhooks;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.state.internal.PinState;
import org.pinion.webhooks.QueuedMessage.Phase;

/**
 * Turns changes of the pin set into messages for one target. For the lane.
 *
 * <p>The <em>version</em> of a pin identifies its events on all peers: its CID, the second of its creation, and how often that
 * pin was removed before. The count matters because a pin that is restored from the trash keeps its time.
 */
final class PinEvents {
    /** A pin that is older than its target by less than this may come from a peer whose clock is behind. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private PinEvents() {}

    static void add(WebhookTarget target, MessageQueue.Change change, PinChanges.Batch batch, long nowMillis) {
        change.countDropped(batch.overflow());
        for (PinChanges.Entry entry : batch.entries()) {
            if (entry.removed()) {
                unpinned(target, change, entry.pin(), nowMillis);
            } else {
                pinned(target, change, entry.pin(), nowMillis);
            }
        }
    }

    /** Watches a new pin. An old one that is moved, imported or copied to a new peer is no news. */
    private static void pinned(WebhookTarget target, MessageQueue.Change change, Pin pin, long nowMillis) {
        if (!target.watchesPins() || pin.type() == PinType.META) {
            return;
        }
        int removals = removals(target, change, pin);
        long oldest = Math.max(
                target.createdMillis() - CLOCK_TOLERANCE.toMillis(), nowMillis - QueuedMessage.LIFETIME.toMillis());
        if (removals > 0 || TimeUnit.SECONDS.toMillis(createdSeconds(pin)) >= oldest) {
            String version = watchedVersion(pin) + removals;
            change.add(QueuedMessage.watch(
                    target.messageId(EventType.PIN_REPLICATED, version), pin.cid(), version, nowMillis));
        }
    }

    private static void unpinned(WebhookTarget target, MessageQueue.Change change, Pin pin, long nowMillis) {
        int removals = removals(target, change, pin);
        change.add(QueuedMessage.done(removalMark(target, pin, removals), nowMillis));
        change.find(target.messageId(EventType.PIN_REPLICATED, watchedVersion(pin) + removals))
                .filter(message -> message.phase() == Phase.WATCHED)
                .ifPresent(watch -> change.remove(watch.id()));
        if (target.wants(EventType.PIN_REMOVED)) {
            change.add(QueuedMessage.ready(
                    target.messageId(EventType.PIN_REMOVED, identity(pin) + removals),
                    EventType.PIN_REMOVED.text(),
                    pin.cid().toString(),
                    EventJson.pin(pin),
                    nowMillis));
        }
    }

    /** The pin of a watch; empty if it was removed or replaced. */
    static Optional<Pin> watched(QueuedMessage watch, PinState pins) {
        return pins.get(Cid.parse(watch.subject())).filter(pin -> watch.body().startsWith(watchedVersion(pin)));
    }

    private static int removals(WebhookTarget target, MessageQueue.Change change, Pin pin) {
        int removals = 0;
        while (change.find(removalMark(target, pin, removals)).isPresent()) {
            removals++;
        }
        return removals;
    }

    /** Unlike the message of a removal, its mark is never handed to another peer, which may not have seen the removal yet. */
    private static String removalMark(WebhookTarget target, Pin pin, int removals) {
        return target.messageId(EventType.PIN_REMOVED, "seen " + identity(pin) + removals);
    }

    /** A pin that needs more copies than before is replicated anew. */
    private static String watchedVersion(Pin pin) {
        return identity(pin) + pin.options().replicationMin() + " ";
    }

    private static String identity(Pin pin) {
        return pin.cid() + " " + createdSeconds(pin) + " ";
    }

    private static long createdSeconds(Pin pin) {
        Instant created = pin.timestamp();
        return created == null ? 0 : created.getEpochSecond();
    }
}
