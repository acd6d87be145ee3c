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
package org.pinion.json.model.buckets;

import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A new access key. Its secret is not shown again. */
public record NewAccessKey(
        String id,
        String secret,
        @DocumentField("The settings for a client") String message,

        @DocumentField(
                value = "A sentence for people if the key ends with a token, or the endpoint is local or has no TLS",
                optional = true)
        @Nullable
        String hint,

        @DocumentField(
                value =
                        "The certificate in PEM that a client has to trust, if the cluster's authority vouches for the endpoint",
                optional = true)
        @Nullable
        String authority)
        implements Document {}
