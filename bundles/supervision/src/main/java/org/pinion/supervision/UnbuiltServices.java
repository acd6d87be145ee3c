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
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;

/**
 * Lets a bundle stop while the activation of one of its components hangs. To unbind that component's service, its users would first ask
 * for it, and wait for the activation for ever. None of them has got the service, so they are not told that it goes. Any thread.
 */
record UnbuiltServices(BundleContext context, Activations activations) implements EventListenerHook {
    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        ServiceReference<?> service = event.getServiceReference();
        // The activation may have returned since it was last seen. If not, the component runtime gives up after 5 s.
        if (event.getType() == ServiceEvent.UNREGISTERING
                && ComponentTimes.component(service) instanceof Long id
                && activations.wasRunning(id)
                && context.getService(service) == null) {
            listeners.clear();
        }
    }
}
