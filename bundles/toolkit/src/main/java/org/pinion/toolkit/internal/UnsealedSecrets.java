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
package org.pinion.toolkit.internal;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.records.ClusterRecords;

/** Finds the one kind of secret that the cluster records can have in plain text. All others are sealed or hashed. */
public final class UnsealedSecrets {
    /** The table that can have them. */
    public static final String TABLE = "webhooks";

    /** Why a request for those records is sensitive. */
    public static final String REASON = "would reveal the secret of a webhook that is not sealed";

    private UnsealedSecrets() {}

    /** Whether there is such a secret. Blocks on the disk. */
    public static boolean existIn(@Nullable ClusterRecords records) {
        return records != null
                && !records.scan(TABLE, "")
                        .filter(record -> new String(record.value(), StandardCharsets.UTF_8).contains("whsec_"))
                        .take(1)
                        .isEmpty();
    }
}
