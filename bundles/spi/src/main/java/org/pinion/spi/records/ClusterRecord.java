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
package org.pinion.spi.records;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One record of {@link ClusterRecords}. Immutable. */
public final class ClusterRecord {
    private final String table;
    private final String key;
    private final byte[] value;

    /** Copies the value. */
    public ClusterRecord(String table, String key, byte[] value) {
        this.table = table;
        this.key = key;
        this.value = value.clone();
    }

    /** The name of its table. */
    public String table() {
        return table;
    }

    /** Its key within the table. */
    public String key() {
        return key;
    }

    /** A copy of its value. */
    public byte[] value() {
        return value.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterRecord that
                && table.equals(that.table)
                && key.equals(that.key)
                && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return Objects.hash(table, key, Arrays.hashCode(value));
    }

    @Override
    public String toString() {
        return table + "/" + key + " (" + value.length + " bytes)";
    }
}
