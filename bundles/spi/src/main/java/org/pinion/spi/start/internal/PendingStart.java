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
package org.pinion.spi.start.internal;

import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.start.BackgroundStarts;

/**
 * Registered as a service while a component continues its start after its activation. A peer that is starting does not become
 * ready while one without a failure is registered. {@link BackgroundStarts} registers it; a component that finishes its start on a
 * lane of its own calls {@link #during}.
 *
 * @param component the component's name, such as {@code org.pinion.datastore.rocksdb}
 * @param failure what the last attempt threw; empty during the first attempt
 */
public record PendingStart(String component, Optional<Throwable> failure) {
    private static final String PROPERTY = "pinion.starting";

    /** A first attempt. */
    public PendingStart(String component) {
        this(component, Optional.empty());
    }

    /** The service filter for the starts of the components with a name, in which {@code *} matches any text. */
    public static String filter(String name) {
        return "(" + PROPERTY + "=" + name + ")";
    }

    /** Registers this value. The caller unregisters it when the start has ended. */
    public ServiceRegistration<PendingStart> register(BundleContext context) {
        return context.registerService(
                PendingStart.class, this, FrameworkUtil.asDictionary(Map.of(PROPERTY, component)));
    }

    /** Runs a task on a lane, and keeps this value registered from now until the task has ended. Never blocks. */
    public void during(BundleContext context, Lane lane, Runnable task) {
        ServiceRegistration<PendingStart> registration = register(context);
        lane.executeAlways(task);
        if (!lane.executeAlways(registration::unregister)) {
            registration.unregister();
        }
    }
}
