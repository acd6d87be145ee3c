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
package org.pinion.ipld.dag;

/** Counts the values that a reader builds from one block, because one byte can take dozens on the heap. For one thread. */
final class ValueLimit {
    /** Map keys count as values. */
    static final int MAX_VALUES = 500_000;

    private int values;

    void count() {
        if (++values > MAX_VALUES) {
            throw new IllegalArgumentException("the block has more than the limit of " + MAX_VALUES
                    + " values, map keys included, and is not decoded; `block get` or `format=raw` gives its bytes,"
                    + " and `block put` stores them");
        }
    }
}
