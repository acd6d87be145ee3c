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
package org.pinion.config.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemotePluginConsentTest {
    @ParameterizedTest
    @ValueSource(strings = {"accept_plugins", "Accept_Plugins"})
    void aRemoteConfigurationCannotMakeAPeerAcceptPlugins(String key, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve(ServiceFile.FILE), "{\"source\": \"http://127.0.0.1/service.json\"}");

        ServiceFile.Raw read =
                ServiceFile.read(folder, url -> "{\"cluster\": {\"peername\": \"a\", \"" + key + "\": true}}");

        assertThat(read.json()).containsEntry("cluster", Map.of("peername", "a"));
    }
}
