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
package org.pinion.toolkit.credential;

import java.util.List;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;

/** Creates the access keys of the S3 API for {@code s3 setup}, which exists also while that API is not installed. Any thread; blocks. */
public interface AccessKeyIssuer {
    /** The parameters that say what a new key may do. */
    List<Parameter> PARAMETERS = List.of(
            Parameter.query(
                    "user",
                    ApiSchema.STRING.with("format", "user"),
                    "To whom the key and its buckets belong; by default to you"),
            Parameter.query(
                    "role",
                    ApiSchema.STRING
                            .with("enum", List.of("read", "add", "own", "manage"))
                            .with("default", "own"),
                    "read only reads, add also writes new objects and suits restic, own also overwrites and deletes, and manage does so in all buckets"),
            Parameter.query("bucket", ApiSchema.arrayOf(ApiSchema.STRING), "Limit the key to this bucket"),
            Parameter.query(
                    "prefix",
                    ApiSchema.STRING,
                    "Limit the key to this folder of its buckets, or with PREFIX* to the objects whose keys begin so"));

    /**
     * A new key.
     *
     * @param scope a sentence that says whose buckets it opens
     * @param lifetime a sentence that says with what it ends; empty if the operator has created it
     */
    record Issued(String id, String secret, String scope, String lifetime) {
        /** The lines with the environment variables in which clients look for a key. */
        public String variables() {
            return "AWS_ACCESS_KEY_ID=" + id + "\nAWS_SECRET_ACCESS_KEY=" + secret;
        }

        /** Never shows the secret. */
        @Override
        public String toString() {
            return id;
        }
    }

    /** Creates the key that the {@link #PARAMETERS} of a call describe, and names it as the call's target in the audit log. */
    Issued issue(EndpointCall call);
}
