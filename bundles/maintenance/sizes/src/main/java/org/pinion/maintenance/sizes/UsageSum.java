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
package org.pinion.maintenance.sizes;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The sums of some pins. They wrap around on absurd sizes, so that a subtraction always undoes an addition. Not thread-safe. */
final class UsageSum {
    static final int LENGTH = 4 * Long.BYTES;

    long pins;
    long estimated;
    long unknown;
    private long bytes;

    /** Adds a pin that many times, or subtracts it. */
    void add(@Nullable SizeRow size, int times) {
        pins += times;
        if (size == null) {
            unknown += times;
        } else {
            bytes += times * size.bytes();
            estimated += size.estimated() ? times : 0;
        }
    }

    UsageSum add(UsageSum other) {
        pins += other.pins;
        bytes += other.bytes;
        estimated += other.estimated;
        unknown += other.unknown;
        return this;
    }

    long bytes() {
        return bytes < 0 ? Long.MAX_VALUE : bytes;
    }

    void write(ByteBuffer out) {
        out.putLong(pins).putLong(bytes).putLong(estimated).putLong(unknown);
    }

    void read(ByteBuffer in) {
        pins = in.getLong();
        bytes = in.getLong();
        estimated = in.getLong();
        unknown = in.getLong();
    }
}
