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
package org.pinion.maintenance.placement;

import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Registers the placement rules, the job that finds violations and the endpoints. */
@Component(
        name = "org.pinion.maintenance.placement",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class PlacementComponent {
    private final Parts parts;
    private final RuleEngine engine;

    /** Takes its section of service.json. */
    @Activate
    public PlacementComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        parts = new Parts(context);
        MaintenanceParts others = new MaintenanceParts(secrets.peerId(), executors, parts);
        PeerTags directory = new PeerTags(others);
        engine = new RuleEngine(directory);
        engine.configure(SectionValues.of(section));
        ViolationJob violations = new ViolationJob(others, engine, directory);
        parts.provide(PlacementRules.class, engine);
        parts.provide(PinsetListener.class, violations);
        parts.provide(ProblemSource.class, violations);
        parts.provide(FigureSource.class, violations);
        parts.provide(MoveSource.class, violations);
        parts.provide(EndpointProvider.class, () -> new PlacementEndpoints(others, engine, directory).endpoints());
    }

    @Modified
    void modified(Map<String, Object> section) {
        engine.configure(SectionValues.of(section));
    }

    @Deactivate
    void close() {
        parts.close();
    }
}
