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

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.karaf.features.DeploymentEvent;
import org.apache.karaf.features.DeploymentListener;
import org.apache.karaf.features.FeatureState;
import org.apache.karaf.features.FeaturesService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps stopped bundles stopped while features change. Karaf starts the bundles of all started features at every change, and has no
 * option against that, so these get an unreachable start level just before.
 */
final class StoppedBundles implements DeploymentListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    private static final int UNREACHABLE = 1000;

    private final Set<Bundle> managed;
    private final Map<Bundle, Integer> levels = new ConcurrentHashMap<>();

    private StoppedBundles(BundleContext context, FeaturesService features) throws Exception {
        managed = Stream.of(features.listInstalledFeatures())
                .filter(feature -> features.getState(feature.getId()) == FeatureState.Started)
                .flatMap(feature -> feature.getBundles().stream())
                .map(bundle -> context.getBundle(bundle.getLocation()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Runs a change of features, and returns its result. */
    static <T> T keepDuring(BundleContext context, FeaturesService features, Callable<T> change) throws Exception {
        StoppedBundles stopped = new StoppedBundles(context, features);
        features.registerListener(stopped);
        try {
            return change.call();
        } finally {
            features.unregisterListener(stopped);
            stopped.restore();
        }
    }

    @Override
    public void deploymentEvent(DeploymentEvent event) {
        if (event == DeploymentEvent.DEPLOYMENT_STARTED) {
            // A feature with a prerequisite takes two deployments, and the first has marked them as started.
            levels.keySet().forEach(StoppedBundles::stop);
            for (Bundle bundle : managed) {
                if (isStopped(bundle) && !level(bundle).isPersistentlyStarted()) {
                    levels.putIfAbsent(bundle, level(bundle).getStartLevel());
                }
            }
        } else if (event == DeploymentEvent.BUNDLES_RESOLVED) {
            levels.keySet().removeIf(bundle -> !isStopped(bundle));
            levels.keySet().forEach(bundle -> level(bundle).setStartLevel(UNREACHABLE));
        }
    }

    private void restore() {
        for (Map.Entry<Bundle, Integer> entry : levels.entrySet()) {
            if (entry.getKey().getState() != Bundle.UNINSTALLED) {
                stop(entry.getKey());
                level(entry.getKey()).setStartLevel(entry.getValue());
            }
        }
    }

    private static void stop(Bundle bundle) {
        try {
            bundle.stop();
        } catch (BundleException e) {
            LOG.warn("cannot keep {} stopped", bundle.getSymbolicName(), e);
        }
    }

    private static boolean isStopped(Bundle bundle) {
        return (bundle.getState() == Bundle.INSTALLED || bundle.getState() == Bundle.RESOLVED)
                && !FileInstaller.isFragment(bundle);
    }

    private static BundleStartLevel level(Bundle bundle) {
        return bundle.adapt(BundleStartLevel.class);
    }
}
