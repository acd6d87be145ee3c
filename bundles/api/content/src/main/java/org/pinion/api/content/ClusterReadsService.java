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
package org.pinion.api.content;

import java.time.Duration;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.ClusterReads;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;

/** Lets the gateway find blocks in the cluster as the endpoints under {@code /content/} do, with downloads of its own. */
@Component(
        name = "org.pinion.api.content.reads",
        service = ClusterReads.class,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClusterReadsService implements ClusterReads {
    private final Parts parts;
    private final BlockDownloads downloads;

    /** The services that reading needs are looked up by the first request. */
    @Activate
    public ClusterReadsService(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        parts = new Parts(context);
        downloads = new BlockDownloads(ContentServices.of(secrets.peerId(), executors, parts));
    }

    @Deactivate
    void close() {
        parts.close();
        downloads.close();
    }

    @Override
    public Reader open(Duration blockTimeout, boolean usesNetwork) {
        downloads.enter();
        return new ClusterBlocks(
                downloads,
                blockTimeout,
                usesNetwork ? BlockLocation.Node.NETWORK_UNSTORED : BlockLocation.Node.MEMBER_NODES);
    }
}
