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
package org.pinion.config.load;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.pinion.common.text.TextFile;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.RemoteConfigSource.SourceUnavailableException;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.schema.ActiveSection;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.PathDownloader;

/** Downloads a follower's template: from a URL, or from an IPFS path with a temporary embedded node. */
final class TemplateDownload {
    private static final String NODE = "ipfs_connector.embedded";
    private static final String RESOLVER = "names.resolver";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private TemplateDownload() {}

    /**
     * Returns the text at a source.
     *
     * @throws SourceUnavailableException if a later attempt may succeed
     * @throws IllegalArgumentException if the source or the local settings are unusable
     */
    static String text(String source, LoadedConfig follower) {
        if (!source.startsWith("/")) {
            return ServiceFile.fetch(source);
        }
        // The class loader of a bundle finds no provider, so a running peer keeps the template of its start.
        PathDownloader downloader = ServiceLoader.load(PathDownloader.class, PathDownloader.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new SourceUnavailableException(source, "it is fetched only at the start", null));
        try {
            LoadedConfig local = follower.withoutTemplate();
            PathDownloader.Request request = new PathDownloader.Request(
                    PeerPaths.own(follower.folder()).resolve("template-node"),
                    properties(local, NODE),
                    properties(local, RESOLVER),
                    ServiceFile.MAX_BYTES,
                    TIMEOUT);
            PrivateFiles.createFolder(PeerPaths.own(follower.folder()));
            return TextFile.decode(downloader.download(IpfsPath.parse(source), request));
        } catch (ClusterException e) {
            throw e.code() == ErrorCode.BAD_REQUEST
                    ? new IllegalArgumentException(source + ": " + e.getMessage(), e)
                    : new SourceUnavailableException(source, e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(source + ": " + LoadedConfig.text(e), e);
        }
    }

    private static Map<String, Object> properties(LoadedConfig local, String label) {
        if (local.isFaulty(label)) {
            throw new IllegalArgumentException(String.join("; ", local.faults()));
        }
        ActiveSection section = ActiveSection.of(local.schema().get(label), local.values(label));
        Map<String, Object> properties = new TreeMap<>(section.properties());
        // No service of secrets runs yet, and these properties are not stored.
        properties.putAll(section.secrets());
        return properties;
    }
}
