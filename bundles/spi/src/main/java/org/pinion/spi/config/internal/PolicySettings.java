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

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The layer of the running configuration that holds the {@link ClusterPolicy}. It overrides service.json, and yields to environment
 * variables and local changes. Maps of entries are keyed by the names of their rows. Any thread; only {@link #apply} and {@link #save} block.
 */
public interface PolicySettings {
    /** The entries that this peer has. After a start they are those that were saved. */
    Map<String, PolicyEntry> entries();

    /**
     * The entries that an assignment replaces in a policy. Nothing changes, and ranges are not checked before {@link #apply}.
     *
     * @param key a key, a group of keys or a section
     * @param value as for {@link LiveConfig#set}; null takes the keys out of the policy
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the policy cannot have the key, or the value is malformed
     */
    Map<String, PolicyEntry> assign(Map<String, PolicyEntry> policy, String key, @Nullable String value);

    /**
     * Replaces one entry, or removes it if the new one is empty, and waits for the components.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the schema or a component refuses it; the previous entry stays
     */
    void apply(String name, PolicyEntry entry);

    /** Saves the entries for the next start, if they have changed. */
    void save() throws IOException;

    /** The running value and the source of each key that the policy can set. */
    List<ConfigFiles.Setting> settings();

    /** Why the running values differ from an entry, by its name. */
    Map<String, String> deviations();

    /** The part of {@link LiveConfig#shared} that the policy can set. */
    SortedMap<String, String> compared();

    /** The layer below the policy: this peer's own settings. */
    OwnSettings own();
}
