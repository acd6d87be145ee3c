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
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.dto.ServiceReferenceDTO;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * The activations of components that have not returned. The component runtime has no state for that. A component is being activated if it
 * is satisfied but not active, although it is immediate or requested as a service, and the components that it needs are active. Thread-safe.
 */
final class Activations {
    /** An activation that takes longer is reported as one that does not return. */
    static final Duration BOUND = Duration.ofSeconds(5);

    private final BundleContext context;
    private final ServiceComponentRuntime runtime;
    private final InstantSource clock;

    /** By the component's ID. */
    private final Map<Long, Running> running = new ConcurrentSkipListMap<>();

    /**
     * One activation.
     *
     * @param since when it was first seen
     */
    record Running(ComponentDescriptionDTO description, Instant since) {
        boolean isLate(Instant now) {
            return since.plus(BOUND).isBefore(now);
        }

        String reason(Instant now) {
            return "its activation has not returned for "
                    + Duration.between(since, now).toSeconds() + " s";
        }
    }

    Activations(BundleContext context, ServiceComponentRuntime runtime, InstantSource clock) {
        this.context = context;
        this.runtime = runtime;
        this.clock = clock;
    }

    /** The activations of all installed components. */
    List<Running> find() {
        return find(runtime.getComponentDescriptionDTOs(), any -> true);
    }

    /** The activations in one bundle. */
    List<Running> find(Bundle bundle, Collection<ComponentDescriptionDTO> components) {
        return find(components, one -> one.description.bundle.id == bundle.getBundleId());
    }

    /** Whether the activation of a component was running when it was last looked for. Never blocks. */
    boolean wasRunning(long componentId) {
        return running.containsKey(componentId);
    }

    private List<Running> find(Collection<ComponentDescriptionDTO> components, Predicate<Running> isCovered) {
        Map<Long, ComponentDescriptionDTO> due = new HashMap<>();
        for (ComponentDescriptionDTO description : components) {
            for (ComponentConfigurationDTO one : runtime.getComponentConfigurationDTOs(description)) {
                if (isDue(description, one) && !lacksService(description, one)) {
                    due.put(one.id, description);
                }
            }
        }
        due.forEach((id, description) -> running.putIfAbsent(id, new Running(description, clock.instant())));
        running.entrySet().removeIf(entry -> {
            Bundle bundle = context.getBundle(entry.getValue().description.bundle.id);
            // The runtime no longer lists the components of a bundle that stops, but that stop waits for their
            // activations.
            return bundle == null
                    || (isCovered.test(entry.getValue())
                            && !due.containsKey(entry.getKey())
                            && bundle.getState() != Bundle.STOPPING);
        });
        return running.values().stream().filter(isCovered).toList();
    }

    private boolean isDue(ComponentDescriptionDTO description, ComponentConfigurationDTO one) {
        return one.state == ComponentConfigurationDTO.SATISFIED
                && description.factory == null
                && (description.immediate || isRequested(description.bundle.id, one.id));
    }

    /** This asks the framework, because the runtime lists no service while a user requests it within its registration. */
    private boolean isRequested(long bundleId, long componentId) {
        Bundle bundle = context.getBundle(bundleId);
        try {
            ServiceReference<?>[] services = bundle == null ? null : bundle.getRegisteredServices();
            return services != null
                    && Stream.of(services)
                            .anyMatch(service -> Long.valueOf(componentId).equals(ComponentTimes.component(service))
                                    && service.getUsingBundles() != null);
        } catch (IllegalStateException uninstalled) {
            return false;
        }
    }

    /** A component also stays satisfied while a mandatory service is being activated, and after that has failed. */
    private boolean lacksService(ComponentDescriptionDTO description, ComponentConfigurationDTO one) {
        List<String> mandatory = Stream.of(description.references)
                .filter(reference -> reference.cardinality.startsWith("1"))
                .map(reference -> reference.name)
                .toList();
        return Stream.of(one.satisfiedReferences)
                .filter(reference -> mandatory.contains(reference.name) && reference.boundServices.length > 0)
                .anyMatch(reference -> Stream.of(reference.boundServices)
                        .filter(Objects::nonNull)
                        .allMatch(this::isUnbuilt));
    }

    private boolean isUnbuilt(ServiceReferenceDTO service) {
        Bundle bundle = context.getBundle(service.bundle);
        Object id = service.properties.get(ComponentConstants.COMPONENT_ID);
        return bundle != null
                && runtime.getComponentDescriptionDTOs(bundle).stream()
                        .flatMap(description -> runtime.getComponentConfigurationDTOs(description).stream())
                        .anyMatch(one ->
                                Long.valueOf(one.id).equals(id) && one.state != ComponentConfigurationDTO.ACTIVE);
    }
}
