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
package org.pinion.names.common.store;

import java.util.Map;
import org.pinion.toolkit.table.RowFields;

/**
 * The sequence numbers of the IPNS records through which a followed name was resolved.
 *
 * @param byName unsigned numbers by IPNS name; empty for a plain DNSLink, and for a name of the cluster
 */
public record SourceSequences(Map<String, Long> byName) {
    /** No records. */
    public static final SourceSequences NONE = new SourceSequences(Map.of());

    /** Copies the map. */
    public SourceSequences {
        byName = Map.copyOf(byName);
    }

    /** Whether one of these records is older than the other's record of the same name. */
    public boolean isBehind(SourceSequences other) {
        return byName.entrySet().stream()
                .anyMatch(own -> Long.compareUnsigned(own.getValue(), other.byName.getOrDefault(own.getKey(), 0L)) < 0);
    }

    static SourceSequences read(Map<?, ?> row) {
        return new SourceSequences(RowFields.map(row, "source", RowFields::number));
    }
}
