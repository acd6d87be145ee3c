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
package org.pinion.cli.ctl;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.common.OperatorToken;

/** Finds the credentials of a peer that runs on this machine. */
final class LocalPeers {
    /** The folder of the shipped systemd unit. */
    private static final String PACKAGED = "/var/lib/ipfs-cluster/peer";

    private LocalPeers() {}

    /** The operator's token of the peer that listens at an address; none if this account can read no such peer's folder. */
    static Credentials credentials(ApiAddress address, Map<String, String> environment) {
        try {
            for (Path folder : folders(environment)) {
                Optional<String> token = new OperatorToken(folder).forAddress(address.multiaddr());
                if (token.isPresent()) {
                    return new Credentials(token.get(), "", OperatorToken.FILE);
                }
            }
            return Credentials.NONE;
        } catch (InvalidPathException noFolder) {
            return Credentials.NONE;
        }
    }

    private static List<Path> folders(Map<String, String> environment) {
        String named = environment.getOrDefault("IPFS_CLUSTER_PATH", "");
        if (!named.isEmpty()) {
            return List.of(Path.of(named));
        }
        String home = environment.getOrDefault("HOME", "");
        return List.of(
                Path.of(home.isEmpty() ? System.getProperty("user.home", "") : home, ".ipfs-cluster"),
                Path.of(PACKAGED));
    }
}
