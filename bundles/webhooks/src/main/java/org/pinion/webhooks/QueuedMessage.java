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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;

/**
 * A message for one target, on its way from a watched pin to a delivered event.
 *
 * @param id 32 hex digits
 * @param phase how far it is
 * @param createdMillis when this peer learned of it
 * @param dueMillis when it is checked, sent or forgotten next
 * @param attempts the failed attempts to send it; for a watched pin, 1 once its failure was reported
 * @param type the event's name; empty when it is done
 * @param subject the CID or the problem's code
 * @param body the JSON to send; for a watched pin, its {@link PinEvents version}
 */
record QueuedMessage(
        String id,
        Phase phase,
        long createdMillis,
        long dueMillis,
        int attempts,
        String type,
        String subject,
        String body) {
    /** How long a message is retried, and how long its ID is remembered afterwards. */
    static final Duration LIFETIME = Duration.ofDays(3);

    /** The ordinals are stored and sent. */
    enum Phase {
        /** The pin does not have its copies yet. */
        WATCHED,
        /** The receiver has not accepted it yet. */
        READY,
        /** Only the ID is kept, so that the event is not queued again. */
        DONE;

        @SuppressWarnings("EnumOrdinal")
        byte code() {
            return (byte) ordinal();
        }
    }

    static QueuedMessage watch(String id, Cid cid, String version, long nowMillis) {
        return new QueuedMessage(id, Phase.WATCHED, nowMillis, nowMillis, 0, "", cid.toString(), version);
    }

    static QueuedMessage ready(String id, String type, String subject, Map<String, ?> data, long nowMillis) {
        return new QueuedMessage(
                id, Phase.READY, nowMillis, nowMillis, 0, type, subject, EventJson.body(type, nowMillis, data));
    }

    static QueuedMessage done(String id, long nowMillis) {
        return new QueuedMessage(id, Phase.DONE, nowMillis, nowMillis + LIFETIME.toMillis(), 0, "", "", "");
    }

    /** The value of the header {@code webhook-id}. */
    String webhookId() {
        return "msg_" + id;
    }

    QueuedMessage dueAt(long millis, int attemptsSoFar) {
        return new QueuedMessage(id, phase, createdMillis, millis, attemptsSoFar, type, subject, body);
    }

    /** Postpones it by a tenth of its age, so that what has waited long costs little. */
    QueuedMessage postponed(long nowMillis, Duration atLeast, Duration atMost) {
        long delay = Math.min(atMost.toMillis(), Math.max(atLeast.toMillis(), (nowMillis - createdMillis) / 10));
        return dueAt(nowMillis + delay, attempts);
    }

    /** {@code u8 phase | u64 created | u64 due | u32 attempts | ID, type, subject and body, separated by line feeds} */
    byte[] encode() {
        byte[] texts = String.join("\n", id, type, subject, body).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + 2 * Long.BYTES + Integer.BYTES + texts.length)
                .put(phase.code())
                .putLong(createdMillis)
                .putLong(dueMillis)
                .putInt(attempts)
                .put(texts)
                .array();
    }

    static QueuedMessage decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        Phase phase = Phase.values()[in.get()];
        long created = in.getLong();
        long due = in.getLong();
        int attempts = in.getInt();
        String[] texts = new String(value, in.position(), in.remaining(), StandardCharsets.UTF_8).split("\n", 4);
        return new QueuedMessage(texts[0], phase, created, due, attempts, texts[1], texts[2], texts[3]);
    }
}
