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
package org.pinion.names.publisher.settings;

import java.time.Duration;
import java.util.Map;
import org.pinion.spi.config.SectionValues;

/**
 * The settings of names and follows.
 *
 * @param keep how many versions stay pinned, unless a name has its own number
 * @param ttl how long resolvers may cache a name, unless it has its own TTL
 * @param lifetime how long a signed record is valid
 * @param republishInterval how often a record is signed and sent again
 * @param minPollInterval the shortest time between two lookups of a followed name
 */
public record NameSettings(
        int keep, Duration ttl, Duration lifetime, Duration republishInterval, Duration minPollInterval) {
    /** The PID of the section. */
    public static final String PID = "org.pinion.names.publisher";

    /** Reads the properties of the component. */
    public static NameSettings of(Map<String, ?> section) {
        SectionValues values = SectionValues.of(section);
        return new NameSettings(
                values.count("keep_versions"),
                values.duration("ttl"),
                values.duration("record_lifetime"),
                values.duration("republish_interval"),
                values.duration("min_poll_interval"));
    }
}
