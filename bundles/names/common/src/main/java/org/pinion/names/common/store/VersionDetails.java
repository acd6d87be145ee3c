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

import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.toolkit.table.RowFields;

/**
 * The number of a version, and the name's options from that version on.
 *
 * @param number counted from 1; peers that publish without seeing each other's version choose the same one
 * @param copies how many it had or was getting at its switch; 0 if that is unknown
 */
public record VersionDetails(long number, NameOptions options, int copies) {
    /** The details of a version whose copies were not counted. */
    public VersionDetails(long number, NameOptions options) {
        this(number, options, 0);
    }

    /** The number as users see and type it, such as {@code v2}. */
    public String label() {
        return "v" + number;
    }

    static VersionDetails decode(byte[] encoded) {
        if (!(DagCbor.decode(encoded) instanceof Map<?, ?> row)) {
            throw new IllegalArgumentException("its details have an unknown form");
        }
        return new VersionDetails(
                RowFields.number(row, "number"), NameOptions.read(row), (int) RowFields.numberOrZero(row, "copies"));
    }

    byte[] encode() {
        Map<String, Object> row = new HashMap<>(options.row());
        row.put("number", number);
        row.put("copies", (long) copies);
        return DagCbor.encode(row);
    }
}
