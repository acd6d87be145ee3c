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

import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.karaf.features.BundleInfo;
import org.apache.karaf.features.DeploymentEvent;
import org.apache.karaf.features.DeploymentListener;
import org.apache.karaf.features.FeatureState;
import org.apache.karaf.features.FeaturesService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the new bundles of third-party features on other threads, just before Karaf would start them on its only one. Karaf skips active
 * bundles, and a bundle is active while a constructor of its components hangs.
 */
final class FeatureStarter implements DeploymentListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final BundleContext context;
    private final FeaturesService features;
    private final Workers workers;
    private final Set<Bundle> earlier;

    private FeatureStarter(BundleContext context, FeaturesService features, Workers workers) {
        this.context = context;
        this.features = features;
        this.workers = workers;
        earlier = Set.of(context.getBundles());
    }

    /** Runs a change of features, and returns its result. */
    static <T> T during(BundleContext context, FeaturesService features, Workers workers, Callable<T> change)
            throws Exception {
        FeatureStarter starter = new FeatureStarter(context, features, workers);
        features.registerListener(starter);
        try {
            return change.call();
        } finally {
            features.unregisterListener(starter);
        }
    }

    @Override
    public void deploymentEvent(DeploymentEvent event) {
        if (event != DeploymentEvent.BUNDLES_RESOLVED) {
            return;
        }
        try {
            Stream.of(features.listInstalledFeatures())
                    .filter(feature -> SavedFeatures.isThirdParty(feature)
                            && features.getState(feature.getId()) == FeatureState.Started)
                    .flatMap(feature -> feature.getBundles().stream())
                    .filter(BundleInfo::isStart)
                    .map(bundle -> context.getBundle(bundle.getLocation()))
                    .filter(bundle -> bundle != null && !earlier.contains(bundle) && !FileInstaller.isFragment(bundle))
                    .sorted(Comparator.comparingInt(
                            bundle -> bundle.adapt(BundleStartLevel.class).getStartLevel()))
                    .forEachOrdered(this::start);
        } catch (Exception e) {
            LOG.warn("cannot list the new bundles, so Karaf starts them itself", e);
        }
    }

    private void start(Bundle bundle) {
        CompletableFuture<Bundle> started = workers.call("too many plugins are starting", () -> {
            try {
                bundle.start();
            } catch (BundleException e) {
                LOG.debug("Karaf starts {} again, and reports its failure", bundle, e);
            }
            return bundle;
        });
        try {
            Waits.await(started, LIMIT, "the start of " + bundle.getSymbolicName());
        } catch (ClusterException late) {
            LOG.warn("{}; cluster:components shows the reason", late.getMessage());
        }
    }
}
