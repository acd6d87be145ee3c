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
package org.pinion.informer.numpin;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.PinCount;

/** Measures how many pins this peer's IPFS node holds, as its tracker counts them. */
@Component(
        service = Informer.class,
        configurationPid = "org.pinion.informer.numpin",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class NumPinInformer implements Informer {
    private static final String METRIC = "numpin";

    private final Parts parts;
    /** Absent as well when the tracker does not count. */
    private final Part<PinCount> count;

    private volatile Duration ttl;

    /** Takes its section of service.json. */
    @Activate
    public NumPinInformer(BundleContext context, Map<String, Object> properties) {
        ttl = SectionValues.of(properties).duration("metric_ttl");
        parts = new Parts(context);
        count = parts.of(PinCount.class);
    }

    /** Takes changed settings without a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        ttl = SectionValues.of(properties).duration("metric_ttl");
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public String name() {
        return METRIC;
    }

    @Override
    public Duration ttl() {
        return ttl;
    }

    @Override
    public CompletionStage<List<Reading>> measure() {
        PinCount current = count.now();
        Reading reading = current == null
                ? new Reading(METRIC, "0", 0, false, false)
                : new Reading(METRIC, Long.toString(current.pinned()), 0, false, true);
        return CompletableFuture.completedFuture(List.of(reading));
    }
}
