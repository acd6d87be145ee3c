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
package org.pinion.json;

/** Where a pin is written. IPFS Cluster writes empty values differently in each place, and scripts compare its output. */
public enum PinForm {
    /** A pin from the pin set: empty metadata is {@code null} and empty origins are {@code []}. */
    STORED,
    /** The response to a pin request: empty metadata is an empty object and empty origins are {@code null}. */
    SUBMITTED,
    /** A line of an exported pin set: like {@link #STORED}, without user allocations and with the mode of its depth. */
    EXPORTED
}
