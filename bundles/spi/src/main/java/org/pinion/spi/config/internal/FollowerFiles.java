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
import java.util.List;
import java.util.Map;

/** Sets up the folder of a follower; found by {@code ServiceLoader}. */
public interface FollowerFiles {
    /**
     * Writes identity.json, a service.json that names the template's address, and local.json if a choice for this machine
     * overrides the template. Nothing is fetched.
     *
     * @param url web address of the cluster's template
     * @param share what {@link FollowerShare#parse} accepts; empty for all pins
     * @param options an {@code embedded} IPFS node and the datastore {@code mvstore} override the template
     * @return notes for the user, one line each
     * @throws org.pinion.spi.ClusterException if the folder is already set up, or a value is wrong
     */
    List<String> initFollower(Path folder, String url, String share, ConfigFiles.InitOptions options)
            throws IOException;

    /**
     * Chooses free ports for the follower's libp2p hosts where the configured ones are taken, and records them in its folder
     * for every later reading of its configuration. Call it with the folder locked, before the peer listens.
     *
     * @param environment the process environment, for {@code CLUSTER_*}
     * @return a notice for each host that was moved
     */
    List<String> reservePorts(Path folder, Map<String, String> environment) throws IOException;
}
