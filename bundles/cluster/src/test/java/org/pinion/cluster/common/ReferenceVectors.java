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
package org.pinion.cluster.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;

/** Values that were recorded from IPFS Cluster. */
public final class ReferenceVectors {
    private ReferenceVectors() {}

    public static JsonNode of(String group) throws IOException {
        try (InputStream in = ReferenceVectors.class.getResourceAsStream("/org/pinion/cluster/cluster-vectors.json")) {
            for (JsonNode node : new ObjectMapper().readTree(in).path("groups")) {
                if (node.path("group").asText().equals(group)) {
                    return node.path("vectors");
                }
            }
        }
        throw new IOException("no group " + group);
    }
}
