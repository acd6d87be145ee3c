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
package org.pinion.access.users;

import java.util.Map;
import java.util.TreeMap;
import org.pinion.json.PlainJson;

/** Encodes the value of a record as a JSON object of strings. Pure. */
final class RecordFields {

    private RecordFields() {}

    static byte[] encode(Map<String, String> fields) {
        return PlainJson.bytes(new TreeMap<>(fields));
    }

    /** Returns no fields if the value is anything but an object of strings. */
    static Map<String, String> decode(byte[] value) {
        try {
            return PlainJson.strings(PlainJson.readObject(value));
        } catch (IllegalArgumentException damaged) {
            return Map.of();
        }
    }
}
