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
import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/** Creates the files of a peer that joins a cluster by invitation; found by {@code ServiceLoader}. */
@ProviderType
@FunctionalInterface
public interface MemberFiles {
    /**
     * Checks the folder and the options, redeems the invitation, and writes the files. After a failure there is no new
     * service.json. A new identity.json stays only if the invitation may be bound to it.
     *
     * @param options as for {@link ConfigFiles#init}; the cluster decides the consensus, the secret and the peers, and also
     *     the IPFS node if {@code ipfs} is empty
     * @throws org.pinion.spi.ClusterException if the folder is in use, an option is wrong, or the invitation fails
     */
    ConfigFiles.InitResult init(
            Path folder, ConfigFiles.InitOptions options, String invitation, InvitationRedeemer redeemer)
            throws IOException;
}
