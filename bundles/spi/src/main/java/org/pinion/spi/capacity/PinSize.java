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
package org.pinion.spi.capacity;

/**
 * The size of one copy of a pin: the sum of the lengths of its distinct blocks, as {@code ipfs dag stat} reports it. A direct
 * pin has only its root block, a shard has the blocks that it lists, and a sharded pin is the sum of its shards.
 *
 * @param bytes not negative
 * @param estimated whether it is only what the root block claims, because no holder can measure the pin
 */
public record PinSize(long bytes, boolean estimated) {
    /** Checks the bytes. */
    public PinSize {
        if (bytes < 0) {
            throw new IllegalArgumentException("a size must not be negative: " + bytes);
        }
    }
}
