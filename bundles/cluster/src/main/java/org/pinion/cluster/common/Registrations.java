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
package org.pinion.cluster.common;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** The services that the packages of this bundle have registered, so that all can be unregistered at once. Not thread-safe. */
public final class Registrations {
    private final BundleContext context;
    private final List<ServiceRegistration<?>> all = new ArrayList<>();

    public Registrations(BundleContext context) {
        this.context = context;
    }

    /** Registers one service under a contract, and under any further contracts that it implements. */
    public <T> void add(Class<T> contract, T service, Class<?>... further) {
        List<String> names = new ArrayList<>(List.of(contract.getName()));
        Arrays.stream(further).map(Class::getName).forEach(names::add);
        all.add(context.registerService(names.toArray(String[]::new), service, null));
    }

    /** Unregisters the services in the order of their registration. */
    public void close() {
        all.forEach(ServiceRegistration::unregister);
    }
}
