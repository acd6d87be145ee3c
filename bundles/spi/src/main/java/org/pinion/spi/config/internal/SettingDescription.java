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

/**
 * What the schema of a bundle says about one key of service.json. The strings are for people, and their wording may change.
 *
 * @param section the label of the section, for example {@code informer.disk}
 * @param path the key within the section, with dots between nested names
 * @param description what the key does, in whole sentences; empty only for keys without effect
 * @param allowed the type, the unit and the range, for example {@code duration, more than 0s}
 * @param defaultValue the default as {@link LiveConfig#set} takes it; empty if there is none, or the key is a secret
 * @param applies when a change takes effect, for example {@code applied at once}
 * @param secret whether the value is never shown
 * @param choices all allowed values if they can be enumerated, otherwise empty
 */
public record SettingDescription(
        String section,
        String path,
        String description,
        String allowed,
        String defaultValue,
        String applies,
        boolean secret,
        List<String> choices) {
    /** Copies the choices. */
    public SettingDescription {
        choices = List.copyOf(choices);
    }

    /** Returns the name that {@link LiveConfig#set} takes, for example {@code informer.disk.metric_ttl}. */
    public String key() {
        return section + "." + path;
    }
}
