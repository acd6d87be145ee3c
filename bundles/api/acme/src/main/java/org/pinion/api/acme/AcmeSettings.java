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
package org.pinion.api.acme;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code api.acme}.
 *
 * @param hostNames in lower case, without duplicates
 * @param email empty for an account without a contact
 * @param directory the ACME server
 */
record AcmeSettings(List<String> hostNames, String email, URI directory) {
    static AcmeSettings of(Map<String, Object> properties) {
        SectionValues section = SectionValues.of(properties);
        List<String> names = section.texts("host_names").stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        return new AcmeSettings(names, section.text("email"), URI.create(section.text("directory_url")));
    }
}
