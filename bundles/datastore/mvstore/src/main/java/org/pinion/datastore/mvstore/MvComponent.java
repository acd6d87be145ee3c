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
package org.pinion.datastore.mvstore;

import java.util.List;
import java.util.Map;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.start.BackgroundStarts;

/** Opens the {@link MvDatastore} in the background, because its recovery after a crash can take minutes. */
@Component(
        name = "org.pinion.datastore.mvstore",
        service = {},
        immediate = true,
        configurationPid = "org.pinion.datastore.mvstore",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class MvComponent {
    private final BackgroundStarts.Handle store;

    /** Begins to open the store, which is registered once it is open. */
    @Activate
    public MvComponent(
            ComponentContext context,
            Map<String, Object> properties,
            @Reference BackgroundStarts starts,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        store = starts.start(
                context,
                List.of(Datastore.class, ProblemSource.class),
                () -> new MvDatastore(folder, executors, properties));
    }

    @Deactivate
    void close() {
        store.close();
    }
}
