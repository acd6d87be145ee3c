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
 * The storage of one peer in bytes, by its own report.
 *
 * @param capacity what it can hold in all; an estimate for a peer that reports only its free space
 * @param used what it holds, including garbage
 * @param reserved what is allocated to it and has not arrived
 * @param highWater it gets no copy that would take {@code used + reserved} beyond this
 */
public record PeerSpace(long capacity, long used, long reserved, long highWater) {
    /** The bytes that may still be allocated to the peer; not negative. */
    public long available() {
        return Math.max(0, highWater - used - reserved);
    }

    /** Whether the peer has a mark below its capacity, and the bytes that it stores have reached it. */
    public boolean isAtHighWater() {
        return highWater < capacity && used >= highWater;
    }
}
