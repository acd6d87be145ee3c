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
package org.pinion.json.model.names;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A name that the cluster publishes. The TTL is a duration such as {@code 5m0s}. */
public record Name(
        String name,

        @DocumentField(value = "The live version", optional = true) @Nullable
        Cid cid,

        @DocumentField(optional = true) @Nullable Instant updated,
        @DocumentField("How many versions are pinned") int kept,
        @DocumentField(optional = true) @Nullable Integer keep,

        @DocumentField(value = "Content that is being replicated", optional = true) @Nullable
        Cid pending,

        @DocumentField(choices = {"live", "pending", "expired", "unpublished"})
        String state,

        @DocumentField(value = "/ipns/ and the primary key", optional = true) @Nullable
        String path,

        @DocumentField("The paths of the name's other keys") List<String> aliases,
        @DocumentField(optional = true) @Nullable Long sequence,
        @DocumentField(optional = true) @Nullable String ttl,

        @DocumentField(value = "When the IPNS record expires unless it is renewed", optional = true) @Nullable
        Instant expires,

        @DocumentField(value = "The number of the live version, such as v2", optional = true) @Nullable
        String version,

        @DocumentField(value = "Whether /about serves about.html", optional = true)
        boolean cleanUrls,

        @DocumentField(value = "Whether missing paths get 404.html", optional = true)
        boolean notFoundPage,

        @DocumentField(value = "Whether clients upload hidden files", optional = true)
        boolean hidden,

        @DocumentField(value = "The hidden names that are published in any case", optional = true) @Nullable
        List<String> include,

        @DocumentField(value = "The domains under which this peer's gateway serves the live site", optional = true)
        @Nullable
        List<String> domains,

        @DocumentField(value = "The live site's URL for the caller, if this peer knows a gateway", optional = true)
        @Nullable
        String link)
        implements Document {}
