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

/** Changes the files of a stopped peer from a Kubo daemon to the embedded node; found by {@code ServiceLoader}. */
public interface NodeSwitch {
    /**
     * Gives the embedded node Kubo's key, and with it Kubo's peer ID, and replaces the IPFS connector in service.json by
     * one with Kubo's network settings. Replaced files are kept as backups. Copies no blocks, and only reads Kubo's
     * repository. Call it with the peer's folder locked.
     *
     * @param kuboRepository the folder that holds Kubo's {@code config}
     * @param environment the process environment, for {@code CLUSTER_*}
     * @return what to tell the user, one line each
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if a file cannot be used; nothing is changed then
     */
    List<String> toEmbedded(Path folder, Path kuboRepository, Map<String, String> environment) throws IOException;
}
