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

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.Constants;

/**
 * The bundles that start without regard to the framework's start levels: those of features that are being
 * installed into a running Karaf. The listener is asynchronous, and so hears of a start only after the component runtime has
 * activated the bundle's components. Thread-safe.
 */
final class ExpectedBundles implements BundleListener, AutoCloseable {
    private final BundleContext context;
    /** How each bundle is recognized, by its name in messages. */
    private final Map<String, Predicate<Bundle>> unstarted = new ConcurrentHashMap<>();

    /** With {@code isInstalling}, Pinion's own bundles that are installed and not active are expected, too. */
    ExpectedBundles(BundleContext context, boolean isInstalling) {
        this.context = context;
        context.addBundleListener(this);

        for (Bundle bundle : context.getBundles()) {
            String name = String.valueOf(bundle.getSymbolicName());
            if (isInstalling
                    && name.startsWith("org.pinion.")
                    && bundle.getState() != Bundle.ACTIVE
                    && bundle.getHeaders().get(Constants.FRAGMENT_HOST) == null) {
                unstarted.put(name, bundle::equals);
            }
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTED) {
            unstarted.values().removeIf(expected -> expected.test(event.getBundle()));
        }
    }

    /** One sentence for each bundle that has not started yet. */
    List<String> unstarted() {
        return unstarted.keySet().stream()
                .sorted()
                .map(name -> name + " has not started")
                .toList();
    }

    @Override
    public void close() {
        context.removeBundleListener(this);
    }
}
