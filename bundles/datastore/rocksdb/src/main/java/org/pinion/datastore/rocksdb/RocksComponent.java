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
package org.pinion.datastore.rocksdb;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.start.BackgroundStarts;

/** Opens the {@link RocksDatastore} in the background, because replaying its log and checking its packs can take minutes. */
@Component(
        name = "org.pinion.datastore.rocksdb",
        service = {},
        immediate = true,
        configurationPid = "org.pinion.datastore.rocksdb",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class RocksComponent {
    private final ComponentContext context;
    private final BackgroundStarts starts;
    private final PeerFolder folder;
    private final Executors executors;
    private Opening current;

    /** One start of the store; {@code store} is empty until it is open, and a reopening uses the latest {@code properties}. */
    private record Opening(
            Settings settings,
            AtomicReference<Map<String, Object>> properties,
            BackgroundStarts.Handle handle,
            AtomicReference<@Nullable RocksDatastore> store) {}

    /** Begins to open the store, which is registered once it is open. */
    @Activate
    public RocksComponent(
            ComponentContext context,
            Map<String, Object> properties,
            @Reference BackgroundStarts starts,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        this.context = context;
        this.starts = starts;
        this.folder = folder;
        this.executors = executors;
        current = open(properties);
    }

    private Opening open(Map<String, Object> properties) {
        AtomicReference<@Nullable RocksDatastore> store = new AtomicReference<>();
        Settings settings = Settings.of(properties);
        AtomicReference<Map<String, Object>> latest = new AtomicReference<>(properties);
        BackgroundStarts.Handle handle =
                starts.start(context, List.of(Datastore.class, ProblemSource.class, FigureSource.class), () -> {
                    store.set(null);
                    RocksDatastore opened = new RocksDatastore(folder, executors, Objects.requireNonNull(latest.get()));
                    store.set(opened);
                    return opened;
                });
        return new Opening(settings, latest, handle, store);
    }

    /** Changes the disks of the open store, and reopens it for any other change. Throws if a new disk is unusable. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        Settings changed = Settings.of(properties);
        RocksDatastore store = current.store().get();
        if (store != null && current.settings().withDisks(changed.disks()).equals(changed)) {
            store.configure(changed.disks());
            current.properties().set(properties);
        } else {
            current.handle().close();
            current = open(properties);
        }
    }

    @Deactivate
    synchronized void close() {
        current.handle().close();
    }
}
