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
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Lets a bundle stop while the activation of one of its components hangs. To unbind that component's service, its users would first ask
 * for it, and wait for the activation for ever. None of them has got the service, so they are not told that it goes. Any thread.
 *
 * @param components the names of the components that {@code thread} may be activating
 */
record UnbuiltServices(Bundle bundle, List<String> components, Thread thread, PluginFrame frame)
        implements EventListenerHook {
    /** Registers the hook for one activation. The caller unregisters it when the activation has returned. */
    static ServiceRegistration<?> register(
            BundleContext context, ServiceComponentRuntime runtime, Bundle bundle, Thread thread, PluginFrame frame) {
        List<String> components = runtime.getComponentDescriptionDTOs(bundle).stream()
                .filter(component ->
                        component.implementationClass.equals(frame.entry().getClassName()))
                .map(component -> component.name)
                .toList();
        return context.registerService(
                EventListenerHook.class, new UnbuiltServices(bundle, components, thread, frame), null);
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        ServiceReference<?> service = event.getServiceReference();
        if (event.getType() == ServiceEvent.UNREGISTERING
                && bundle.equals(service.getBundle())
                && components.contains(String.valueOf(service.getProperty(ComponentConstants.COMPONENT_NAME)))
                && frame.isIn(List.of(thread.getStackTrace()))) {
            listeners.clear();
        }
    }
}
