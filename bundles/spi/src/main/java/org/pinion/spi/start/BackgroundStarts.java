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
package org.pinion.spi.start;

import java.util.List;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;
import org.osgi.service.component.ComponentContext;
import org.pinion.spi.PluginApi;

/**
 * Creates a component's service outside of its activation. An activation holds up the start of all later bundles, so work whose
 * duration depends on stored data or on other machines belongs here. Any thread.
 */
@PluginApi
@ProviderType
public interface BackgroundStarts {
    /**
     * Creates a service on another thread and then registers it with the component's properties. Until then a {@code PendingStart}
     * is registered, and a peer that is starting does not become ready. The call waits up to 2 s, so that a service that starts
     * quickly exists when its bundle has started.
     *
     * @param component an immediate component that declares no services
     * @param contracts the interfaces under which the service is registered
     * @param factory may block for any time. If it throws, that is reported like a failed activation, and it is called again every
     *     10 s.
     * @return the handle that the component closes when it is deactivated
     */
    Handle start(ComponentContext component, List<Class<?>> contracts, Supplier<? extends AutoCloseable> factory);

    /** A service that is starting or has started. */
    @ProviderType
    interface Handle extends AutoCloseable {
        /**
         * Unregisters and closes the service. A factory that is still running is interrupted after 5 s, and its result is closed
         * without being registered.
         */
        @Override
        void close();
    }
}
