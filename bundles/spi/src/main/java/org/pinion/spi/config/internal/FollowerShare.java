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
package org.pinion.spi.config.internal;

/**
 * How much a follower takes of the pins that every peer of the cluster holds.
 *
 * @param most pins or bytes, 0 or more
 * @param isInBytes whether {@code most} is a size; else it is a number of pins
 */
public record FollowerShare(long most, boolean isInBytes) {
    /** Everything. */
    public static final FollowerShare ALL = new FollowerShare(Long.MAX_VALUE, false);

    public FollowerShare {
        if (most < 0) {
            throw new IllegalArgumentException("a follower's share is 0 or more: " + most);
        }
    }

    /**
     * Reads a number of pins, {@code 5000}, or a size with its unit, {@code 100GB}; empty = everything.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public static FollowerShare parse(String text) {
        if (text.isEmpty()) {
            return ALL;
        }
        if (!ByteSize.isOne(text)) {
            throw new IllegalArgumentException("\"" + text + "\" is neither a number of pins nor a size like 100GB");
        }
        return new FollowerShare(ByteSize.parse(text), !Character.isDigit(text.charAt(text.length() - 1)));
    }

    /** Whether it is everything. */
    public boolean isAll() {
        return equals(ALL);
    }
}
