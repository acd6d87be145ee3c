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
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.SetKey;

/**
 * A caller's change of one pin that is not durable yet.
 *
 * @param key the pin's key
 * @param value the encoded pin, or null to remove it
 * @param done completes when the change is durable
 */
@SuppressWarnings("ArrayRecordComponent") // operations are never compared
public record PinOperation(SetKey key, byte @Nullable [] value, CompletableFuture<Void> done) {
    /** Estimates the operation's size in memory and in a delta. */
    public int bytes() {
        byte[] bytes = value;
        return 2 * key.text().length() + 128 + (bytes == null ? 0 : bytes.length);
    }
}
