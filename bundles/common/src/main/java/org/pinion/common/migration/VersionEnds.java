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
package org.pinion.common.migration;

import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.dag.DagCbor;

/** Converts the ends of versions that say whether the owner has unpinned them, either instead of their cause or beside it. */
final class VersionEnds {
    private VersionEnds() {}

    static byte[] upgrade(byte[] value) {
        try {
            if (!(DagCbor.decode(value) instanceof Map<?, ?> row && row.get("by_owner") instanceof Boolean byOwner)) {
                return value;
            }
            Map<Object, Object> current = new HashMap<>(row);
            current.remove("by_owner");
            current.putIfAbsent("cause", byOwner ? "OWNER" : "OTHER");
            return DagCbor.encode(current);
        } catch (IllegalArgumentException reportedByItsTable) {
            return value;
        }
    }
}
