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
package org.pinion.cli.follow;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.client.ClientSettings;
import org.pinion.common.OperatorToken;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * A cluster that this user follows.
 *
 * @param name the user's name for it, which is that of its folder, too
 * @param folder the peer's folder, absolute; it need not exist
 */
record FollowedCluster(String name, Path folder) {
    /** Flags under which a peer's files are read, and the peer runs. */
    static final Map<String, String> FLAGS = Map.of("pinion.follow", "true");

    /** The same for what needs only the stored pins: the configuration is that of the last start, if there was one. */
    static final Map<String, String> STORED = Map.of("pinion.follow", "true", "pinion.fetched", "true");

    private static final String API = "CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS";

    /**
     * The cluster of a name.
     *
     * @throws CommandFailed if the name is none of a single folder
     */
    static FollowedCluster of(Path root, String name) {
        if (name.isBlank() || name.equals(".") || name.equals("..") || name.contains("/") || name.contains("\\")) {
            throw new CommandFailed("choosing the cluster: \"" + name
                    + "\" cannot be the name of its folder: use letters, digits, blanks, dots and dashes");
        }
        return new FollowedCluster(name, root.resolve(name));
    }

    /** As in the reference: the folder is enough. */
    boolean isInitialized() {
        return Files.isDirectory(folder);
    }

    /** Whether the peer ran, or its pins were asked for: else there is nothing but what {@code init} wrote. */
    boolean wasUsed() {
        return Files.isDirectory(folder.resolve("pinion"));
    }

    /** Where the peer's API listens: a socket in its folder, unless a variable names another place. */
    ClientSettings api(Map<String, String> environment) {
        String address = environment.getOrDefault(API, "");
        Multiaddr api = Multiaddr.parse(address.isEmpty() ? "/unix" + folder.resolve("api-socket") : address);
        ClientSettings settings = ClientSettings.of(api);
        return new OperatorToken(folder)
                .forAddress(api)
                .map(settings::withToken)
                .orElse(settings);
    }
}
