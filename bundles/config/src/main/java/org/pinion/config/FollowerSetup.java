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
package org.pinion.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.follower.FollowerPorts;
import org.pinion.config.init.PeerInitializer;
import org.pinion.config.schema.Schema;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.FollowerFiles;

/** Creates a follower's files for the command-line programs, which run without an OSGi framework. */
public final class FollowerSetup implements FollowerFiles {
    /** For {@code ServiceLoader}. */
    public FollowerSetup() {}

    @Override
    public List<String> initFollower(Path folder, String url, String share, InitOptions options) throws IOException {
        return new PeerInitializer(folder, options).follower(url, share);
    }

    @Override
    public List<String> reservePorts(Path folder, Map<String, String> environment) throws IOException {
        Path root = folder.toAbsolutePath().normalize();
        Schema schema = JarSchemas.of(root);
        ServiceFile.Raw raw;
        try {
            raw = FollowerConfig.applyOverrides(
                    FollowerConfig.template(root, true, new ArrayList<>(), ServiceFile::fetch),
                    root,
                    environment,
                    schema);
        } catch (IllegalArgumentException faulty) {
            return List.of(); // The configuration check that follows reports the error.
        }
        return new FollowerPorts(root, environment, ConfigDocument.copyOf(raw.json()), schema).reserve();
    }
}
