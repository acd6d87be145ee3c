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
package org.pinion.lists;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Where a value is in a JSON document.
 *
 * @param keys the keys from the top; arrays add none
 * @param inRow whether it is inside an array, or under a key that is a CID
 */
record JsonPlace(List<String> keys, Kind kind, boolean inRow) {
    static final JsonPlace TOP = new JsonPlace(List.of(), Kind.WRAPPER, false);

    private static final int MAX_NAME_CHARS = 1024;
    /** The keys under which Kubo and the pinning services return their lists, in lower case. */
    private static final Set<String> CONTAINERS = Set.of(
            "keys",
            "pinlslist",
            "results",
            "rows",
            "pins",
            "cids",
            "items",
            "files",
            "uploads",
            "data",
            "value",
            "entries");

    /** What the known formats have at a place. */
    enum Kind {
        /** A list, an object around a list, or a single pin. */
        WRAPPER,
        /** An element of a list. */
        ITEM,
        UNKNOWN
    }

    /** Whether the Pinning Service API or Kubo nests a single pin under a key. */
    static boolean isNestedPin(String key) {
        return key.equals("pin") || key.equals("PinLsObject");
    }

    private static boolean isContainer(String key) {
        return CONTAINERS.contains(key.toLowerCase(Locale.ROOT));
    }

    JsonPlace element() {
        return new JsonPlace(keys, kind == Kind.WRAPPER ? Kind.ITEM : Kind.UNKNOWN, true);
    }

    /** The place of a field's value. A DAG-JSON link stands for its CID. */
    JsonPlace under(String key, boolean isScalar) {
        if (key.equals("/")) {
            return this;
        }
        if (kind != Kind.UNKNOWN && isNestedPin(key)) {
            return new JsonPlace(with(key), Kind.ITEM, inRow);
        }
        boolean wraps = kind == Kind.WRAPPER && !isScalar && isContainer(key);
        return new JsonPlace(with(key), wraps ? Kind.WRAPPER : Kind.UNKNOWN, inRow);
    }

    /** The place of a value whose key is a CID. */
    JsonPlace underCid() {
        return new JsonPlace(with("*"), Kind.UNKNOWN, true);
    }

    private List<String> with(String key) {
        List<String> longer = new ArrayList<>(keys);
        longer.add(key);
        return longer;
    }

    List<String> field() {
        return keys.isEmpty() ? List.of("cid") : keys;
    }

    String lastKey() {
        return keys.isEmpty() ? "" : keys.get(keys.size() - 1);
    }

    /** The name that the keys give to a CID here. The keys of a row repeat, so only a file name counts there. */
    String name() {
        if (kind != Kind.UNKNOWN || inRow) {
            return lastKey().contains(".") ? lastKey() : "";
        }
        if (keys.stream().mapToInt(String::length).sum() > MAX_NAME_CHARS) {
            return "";
        }
        int from = 0;
        while (from < keys.size() - 1 && isContainer(keys.get(from))) {
            from++;
        }
        return String.join("/", keys.subList(from, keys.size()));
    }
}
