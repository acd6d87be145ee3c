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
package org.pinion.consensus.crdt.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.state.internal.PinCodec;

/**
 * A caller's change of one pin that is not durable yet.
 *
 * @param key the pin's key
 * @param value the encoded pin, or null to remove it
 * @param done completes when the change is durable or rejected
 * @param condition the write that the change comes from, or null if it is unconditional
 * @param rejected set by the replica if the pin has changed since it was read
 */
@SuppressWarnings("ArrayRecordComponent") // operations are never compared
public record PinOperation(
        SetKey key,
        byte @Nullable [] value,
        CompletableFuture<Void> done,
        @Nullable PinWrite condition,
        AtomicBoolean rejected) {
    /** Creates an unconditional operation. */
    public PinOperation(SetKey key, byte @Nullable [] value, CompletableFuture<Void> done) {
        this(key, value, done, null, new AtomicBoolean());
    }

    /** Creates a conditional operation. */
    public static PinOperation of(PinWrite write, PinCodec codec) {
        byte[] value = write.intent() == Intent.REMOVE ? null : codec.encode(write.pin());
        return new PinOperation(
                SetKey.of(write.pin().cid()), value, new CompletableFuture<>(), write, new AtomicBoolean());
    }

    /** Returns the outcome, once {@link Replica#commit} or {@link Replica#append} has returned. */
    public boolean isAccepted() {
        return !rejected.get();
    }

    /** Estimates the operation's size in memory and in a delta. */
    public int bytes() {
        byte[] bytes = value;
        return 2 * key.text().length() + 128 + (bytes == null ? 0 : bytes.length);
    }
}
