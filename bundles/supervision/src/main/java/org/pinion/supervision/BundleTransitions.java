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

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.hooks.bundle.EventHook;

/**
 * The starts and stops of bundles that have not returned, whoever has called them. This is a hook and not a listener, because the
 * component runtime deactivates components in its own listener, which may come first. Thread-safe.
 */
final class BundleTransitions implements EventHook {
    private final Map<Bundle, BundleEvent> running = new ConcurrentHashMap<>();

    @Override
    public void event(BundleEvent event, Collection<BundleContext> contexts) {
        if (event.getType() == BundleEvent.STARTING || event.getType() == BundleEvent.STOPPING) {
            running.put(event.getBundle(), event);
        } else {
            running.remove(event.getBundle());
        }
    }

    /** The event with which the unfinished start or stop of a bundle began. */
    Optional<BundleEvent> running(Bundle bundle) {
        return Optional.ofNullable(running.get(bundle));
    }
}
