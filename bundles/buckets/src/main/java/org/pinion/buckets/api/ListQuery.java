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
package org.pinion.buckets.api;

/**
 * Selects a page of keys, in the order of their bytes in UTF-8.
 *
 * @param delimiter keys that have it behind the prefix are listed once, up to and including it; empty for none
 * @param after the key or common prefix with which the last page ended; empty at the start
 * @param max from 0 to {@link #MAX_KEYS}
 */
public record ListQuery(String prefix, String delimiter, String after, int max) {
    /** The largest page. */
    public static final int MAX_KEYS = 1000;

    /** Throws {@link IllegalArgumentException} if {@code max} is out of range. */
    public ListQuery {
        if (max < 0 || max > MAX_KEYS) {
            throw new IllegalArgumentException("a page has 0 to " + MAX_KEYS + " keys, not " + max);
        }
    }
}
