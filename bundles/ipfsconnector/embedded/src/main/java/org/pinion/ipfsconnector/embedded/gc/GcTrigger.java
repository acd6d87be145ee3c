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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.Locale;

/** Why a garbage collection runs. */
enum GcTrigger {
    /** An operator or a client of the RPC API asked for it. */
    OPERATOR,
    /** The blocks have reached the watermark. */
    WATERMARK,
    /** A write did not fit. */
    FULL,
    /** A restart has interrupted the collection of a large store. */
    RESUMED;

    /** The name in metrics, events and JSON. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
