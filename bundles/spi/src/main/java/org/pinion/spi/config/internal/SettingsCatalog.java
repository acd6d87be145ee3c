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
package org.pinion.spi.config.internal;

import java.util.List;

/** The settings that the bundles of a running peer declare in {@code OSGI-INF/settings.json}. Any thread; never blocks. */
public interface SettingsCatalog {
    /** Returns the labels of all sections that have a schema, whether or not they run, in the order of service.json. */
    List<String> sections();

    /** Returns what a section does, in whole sentences; empty if it has no schema or no description. */
    String description(String section);

    /**
     * Describes the keys of a section in the order of its schema.
     *
     * @param section a label such as {@code cluster} or {@code informer.disk}
     * @return an empty list if the section has no schema
     */
    List<SettingDescription> keys(String section);
}
