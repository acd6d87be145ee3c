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
package org.pinion.json.model.users;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code GET /whoami}: how the peer has identified the caller. */
public record CallerIdentity(
        @DocumentField("operator or user") String kind,
        String user,
        @DocumentField("read, add, own, manage or admin") String role,

        @DocumentField("Empty if the API requires no authentication")
        String credential,

        boolean seesAllPins,
        Map<String, String> attributes,

        @DocumentField(
                value = "Which of tokens, restore, restore-objects and publish the caller is allowed",
                optional = true)
        @Nullable
        List<String> may,

        @DocumentField(value = "Whether the cluster keeps its content from the public IPFS network", optional = true)
        @Nullable
        Boolean privateCluster)
        implements Document {}
