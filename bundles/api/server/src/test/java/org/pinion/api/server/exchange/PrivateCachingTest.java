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
package org.pinion.api.server.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is left of the caching headers in a response that needed a credential. */
class PrivateCachingTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "public, max-age=60, immutable|private, max-age=60, immutable",
                "S-MaxAge=86400|private",
                "PUBLIC,s-maxage=\"5\" , no-cache|private, no-cache",
                "private=\"Set-Cookie, X-User\", max-age=1|private, max-age=1",
                "no-store, s-maxage=1|no-store"
            })
    void onlyTheDirectivesForTheClientsOwnCacheStay(String given, String sent) {
        HttpFields.Mutable fields = HttpFields.build().add("cache-control", given);

        PrivateCaching.apply("GET", fields);

        assertThat(fields.getValuesList("Cache-Control")).containsExactly(sent);
    }

    @Test
    void theFieldsForProxiesGoAndAResponseWithoutDirectivesGetsOne() {
        HttpFields.Mutable fields = HttpFields.build().add("Etag", "x");
        Stream.of("CDN-Cache-Control", "cloudflare-cdn-cache-control", "Surrogate-Control", "X-Accel-Expires")
                .forEach(name -> fields.add(name, "max-age=60"));

        PrivateCaching.apply("GET", fields);

        assertThat(fields).map(HttpField::toString).containsExactly("Etag: x", "Cache-Control: private");
    }
}
