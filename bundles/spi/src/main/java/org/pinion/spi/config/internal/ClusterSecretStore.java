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

import java.io.IOException;
import java.util.Optional;
import org.pinion.spi.config.Secrets;

/** Reads and writes this peer's cluster secrets: in service.json, or in {@code pinion/cluster-secret.json} if that cannot take them. Any thread; blocks on the disk. */
public interface ClusterSecretStore {
    /** The secrets that the running peer uses. */
    ClusterSecrets read();

    /** Why they cannot be written, such as a read-only folder; empty if they can. */
    Optional<String> obstacle();

    /**
     * Writes them durably, and nothing else that is unsaved. {@link Secrets}, invitations and follower templates have them from then
     * on; the caller applies them to the running host.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if one is invalid
     */
    void write(ClusterSecrets secrets) throws IOException;
}
