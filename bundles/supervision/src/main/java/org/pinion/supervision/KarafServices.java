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
package org.pinion.supervision;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.karaf.features.FeaturesService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.util.tracker.ServiceTracker;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Karaf's services for one operation. Those for KAR files and {@code wrap:} URLs are installed at their first use. One thread. */
final class KarafServices implements AutoCloseable {
    /** The framework property with the URLs of their bundles. A stock Karaf has its own, and lacks the property. */
    private static final String BUNDLES = "pinion.deployer.bundles";
    /** After the features service, so that later starts open the APIs first. */
    private static final int START_LEVEL = 93;

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final BundleContext context;
    private final List<ServiceTracker<?, ?>> trackers = new ArrayList<>();

    KarafServices(BundleContext context) {
        this.context = context;
    }

    /** Also adds the names of Karaf's standard features on which third-party features commonly depend. */
    void installDeployers() throws Exception {
        String urls = context.getProperty(BUNDLES);
        if (urls == null) {
            return;
        }
        FeaturesService features = await(FeaturesService.class);
        for (String url : urls.strip().split("\\s+", -1)) {
            Bundle bundle = context.installBundle(url);
            if (bundle.getState() != Bundle.ACTIVE) {
                bundle.adapt(BundleStartLevel.class).setStartLevel(START_LEVEL);
                bundle.start();
            }
        }
        URI standard = Path.of(context.getProperty("karaf.home"), "etc", "standard-features.xml")
                .toUri();
        if (features.getRepository(standard) == null) {
            features.addRepository(standard);
        }
    }

    /** Karaf registers its services on threads of its own, which can take longer than a component waits for a part. */
    <T> T await(Class<T> type) {
        ServiceTracker<T, T> tracker = new ServiceTracker<>(context, type, null);
        trackers.add(tracker);
        tracker.open();
        try {
            T service = tracker.waitForService(LIMIT.toMillis());
            if (service != null) {
                return service;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new ClusterException(
                ErrorCode.UNAVAILABLE, "Karaf's " + type.getSimpleName() + " is not running: see bundle:list");
    }

    @Override
    public void close() {
        trackers.forEach(ServiceTracker::close);
    }
}
