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
package org.pinion.toolkit.internal;

import java.util.Set;
import java.util.function.LongPredicate;

/** Which of this peer's bundles measure which metrics. Thread-safe; never blocks. */
public interface InformerMetrics {
    /** The names in the latest readings of the informers of some bundles, which are chosen by the framework's numbers. */
    Set<String> measuredBy(LongPredicate bundleIds);
}
