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
package org.pinion.observations.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.internal.Workloads;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.start.internal.PendingStart;

/**
 * Counts what this peer does and shows it to Prometheus, at an address of its own. While {@code enable_stats} is off nothing
 * is counted and nobody listens.
 */
@Component(
        name = MetricsEndpoint.PID,
        service = {},
        immediate = true,
        configurationPid = MetricsEndpoint.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class MetricsEndpoint {
    static final String PID = "org.pinion.observations.metrics";

    private static final int UNHEARD = 5;

    private final @Nullable Parts parts;
    private final @Nullable Lane lane;

    /** Every part of this peer that keeps figures. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<FigureSource> sources = List.of();

    /** Takes its section of service.json. */
    @Activate
    public MetricsEndpoint(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference Executors executors,
            @Reference Workloads workloads,
            @Reference LocalPrivacy privacy) {
        if (!Boolean.parseBoolean(String.valueOf(section.get("enable.stats")))) {
            parts = null;
            lane = null;
            return;
        }
        Map<String, Object> listener = new HashMap<>(section);
        listener.put("http.listen.multiaddress", section.get("prometheus.endpoint"));
        HttpSettings settings = reader.read(PID, listener);
        Parts all = new Parts(context);
        PeerFigures own = new PeerFigures(all, workloads);
        OperationCounts operations = new OperationCounts();
        operations.registry().register(own.host());
        Exposition exposition = new Exposition(operations.registry(), own, () -> sources, executors::nanoTime);
        parts = all;
        all.provide(OperationListener.class, operations);
        lane = executors.lane("observations.metrics", 1);
        AccessSettings configured = AccessSettings.of(section);
        Supplier<AccessSettings> access =
                () -> privacy.ofContent().isPublic() ? configured.publicByDefault() : configured;
        new PendingStart("org.pinion.observations.metrics")
                .during(context, lane, () -> open(all, new MetricsApi(settings, access, exposition), exposition));
    }

    /** The first answers of a Java process take long: they are for nobody. */
    private static void open(Parts parts, MetricsApi api, Exposition exposition) {
        for (int i = 0; i < UNHEARD; i++) {
            exposition.make(false);
        }
        parts.provide(HttpApi.class, api);
    }

    @Deactivate
    void close() {
        if (lane != null) {
            lane.close();
        }
        if (parts != null) {
            parts.close();
        }
    }
}
