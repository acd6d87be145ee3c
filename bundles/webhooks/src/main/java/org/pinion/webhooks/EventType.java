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
package org.pinion.webhooks;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of event that a target can subscribe to. */
enum EventType {
    PIN_REPLICATED,
    PIN_FAILED,
    PIN_REMOVED,
    PROBLEM_BEGAN,
    PROBLEM_ENDED;

    /** The name in commands and payloads, such as {@code pin.replicated}. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    static List<String> texts() {
        return Stream.of(values()).map(EventType::text).toList();
    }
}
