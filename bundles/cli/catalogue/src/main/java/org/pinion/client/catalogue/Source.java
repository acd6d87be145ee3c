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
package org.pinion.client.catalogue;

import org.pinion.client.command.Option;

/** Where a running peer finds what an argument or an option's value can be, for completion. */
public enum Source {
    /** Nowhere: it can be anything, or is one of the option's words. */
    NONE,
    /** CIDs of the pin set. */
    CID,
    /** Names of pins. */
    PIN_NAME,
    /** Ids and names of peers. */
    PEER,
    /** Names of metrics. */
    METRIC,
    /** Types of components. */
    TYPE,
    /** Implementations of the type that stands before. */
    IMPLEMENTATION,
    /** Keys of the configuration. */
    CONFIG_KEY,
    /** Sections of the configuration. */
    CONFIG_SECTION,
    /** Files of the machine that the command runs on. */
    FILE;

    /** What completes the value of an option: everywhere the same for the same name. */
    public static Source of(Option option) {
        return switch (option.name()) {
            case "name" -> PIN_NAME;
            case "allocations" -> PEER;
            case "file" -> FILE;
            default -> NONE;
        };
    }
}
