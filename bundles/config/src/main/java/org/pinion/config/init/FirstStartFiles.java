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
package org.pinion.config.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.identity.IdentityFile;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.JoinSettings;

/** The files with which {@code init} tells the first start whether the peer founds a cluster or joins one. */
final class FirstStartFiles {
    private final Path own;
    private final boolean formerMember;

    /** Looks at the folder before {@code init} writes to it. */
    FirstStartFiles(Path folder, ConfigFiles.InitOptions options) {
        own = PeerPaths.own(folder);
        // An identity and a secret without a configuration are what an operator has kept of a lost machine.
        formerMember = !IdentityFile.isMissing(folder)
                && !Files.exists(folder.resolve(ServiceFile.FILE))
                && (!options.secret().isEmpty() || options.environment().containsKey("CLUSTER_SECRET"));
    }

    void founder(PeerId peer) throws IOException {
        if (!formerMember) {
            write(JoinSettings.FOUNDER_FILE, peer + "\n");
        }
    }

    void awaitsMember() throws IOException {
        write(JoinSettings.AWAITS_MEMBER_FILE, "");
    }

    void invited(boolean requiresAuthentication) throws IOException {
        Files.deleteIfExists(own.resolve(JoinSettings.FOUNDER_FILE));
        if (requiresAuthentication) {
            write(ApiAuthentication.FILE, "");
        }
    }

    private void write(String name, String text) throws IOException {
        PrivateFiles.createFolder(own);
        PrivateFiles.writeAtomically(own.resolve(name), text);
    }
}
