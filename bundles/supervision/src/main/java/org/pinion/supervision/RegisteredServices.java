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

import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Reads the service registry without keeping a service. Any thread. */
final class RegisteredServices {
    private RegisteredServices() {}

    static List<ServiceReference<?>> references(BundleContext context, String contract) {
        try {
            ServiceReference<?>[] references = context.getAllServiceReferences(contract, null);
            return references == null ? List.of() : List.of(references);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The registered values of a record type. They stay usable after their release, and getting them activates nothing. */
    static <T extends Record> List<T> values(BundleContext context, Class<T> type) {
        List<T> values = new ArrayList<>();
        for (ServiceReference<?> reference : references(context, type.getName())) {
            Object value = context.getService(reference);
            context.ungetService(reference);
            if (type.isInstance(value)) {
                values.add(type.cast(value));
            }
        }
        return values;
    }
}
