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

/**
 * Declares sums over a table whose values are JSON objects or dag-cbor maps. It is data instead of code, so that the sums stay right while the table's bundle is
 * stopped. A field is a path of keys joined with dots, such as {@code content.size}. Rows that are neither or lack the group are not counted.
 *
 * @param name identifies the counter on a peer, in the form of a table's name
 * @param table the table
 * @param keyPrefix only the rows whose keys begin with it are counted
 * @param groupField a text field; each of its values has its own {@link RecordCounts.Count}
 * @param sumField an integer field, which counts as 0 where it is missing; {@code true} counts as 1
 */
public record RecordCounter(String name, String table, String keyPrefix, String groupField, String sumField) {
    /** Throws {@link IllegalArgumentException} if the name or the table is not valid as the name of a table. */
    public RecordCounter {
        ClusterRecord.check(name, "-", 0);
        ClusterRecord.check(table, "-", 0);
    }
}
