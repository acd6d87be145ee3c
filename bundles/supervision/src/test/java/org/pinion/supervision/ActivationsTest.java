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

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.dto.BundleDTO;
import org.osgi.framework.dto.ServiceReferenceDTO;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.SatisfiedReferenceDTO;

/** A component runtime with two components: an immediate one, which needs the service of a delayed one. */
class ActivationsTest {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:01:00Z");

    private final Map<String, ComponentConfigurationDTO> components = new TreeMap<>();
    private final ComponentConfigurationDTO disk = component("disk", 1, ComponentConfigurationDTO.ACTIVE);
    private final ComponentConfigurationDTO user = component("user", 2, ComponentConfigurationDTO.SATISFIED);
    private int bundleState = Bundle.ACTIVE;
    private Instant now = BEGIN;
    private Bundle[] diskUsers;
    private final ServiceReference<?> diskService = proxy(
            ServiceReference.class,
            (self, method, arguments) -> method.getName().equals("getUsingBundles") ? diskUsers : (Object) disk.id);
    private final Bundle bundle = proxy(
            Bundle.class,
            (self, method, arguments) ->
                    method.getName().equals("getState") ? bundleState : new ServiceReference<?>[] {diskService});
    private final Activations activations = new Activations(
            proxy(BundleContext.class, (self, method, arguments) -> bundle),
            proxy(
                    ServiceComponentRuntime.class,
                    (self, method, arguments) -> arguments[0] instanceof ComponentDescriptionDTO description
                            ? List.of(components.get(description.name))
                            : components.values().stream()
                                    .map(one -> one.description)
                                    .toList()),
            () -> now);

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private ComponentConfigurationDTO component(String name, long id, int state) {
        ComponentConfigurationDTO one = new ComponentConfigurationDTO();
        one.id = id;
        one.state = state;
        one.satisfiedReferences = new SatisfiedReferenceDTO[0];
        one.description = new ComponentDescriptionDTO();
        one.description.name = name;
        one.description.bundle = new BundleDTO();
        one.description.references = new ReferenceDTO[0];
        one.service = new ServiceReferenceDTO();
        one.service.properties = Map.of("component.id", id);
        components.put(name, one);
        return one;
    }

    @BeforeEach
    void letTheUserNeedTheDisk() {
        ReferenceDTO reference = new ReferenceDTO();
        reference.name = "disk";
        reference.cardinality = "1..1";
        SatisfiedReferenceDTO bound = new SatisfiedReferenceDTO();
        bound.name = "disk";
        bound.boundServices = new ServiceReferenceDTO[] {disk.service};
        user.description.immediate = true;
        user.description.references = new ReferenceDTO[] {reference};
        user.satisfiedReferences = new SatisfiedReferenceDTO[] {bound};
    }

    private List<String> names() {
        return activations.find().stream().map(one -> one.description().name).toList();
    }

    @Test
    void anActivationCountsFromWhenItWasFirstSeenUntilItReturns() {
        assertThat(names()).containsExactly("user");
        now = BEGIN.plusSeconds(9);
        assertThat(activations.find()).singleElement().satisfies(running -> {
            assertThat(running.isLate(now)).isTrue();
            assertThat(running.reason(now)).isEqualTo("its activation has not returned for 9 s");
        });
        assertThat(activations.wasRunning(2)).isTrue();

        user.state = ComponentConfigurationDTO.ACTIVE;
        assertThat(names()).isEmpty();
        assertThat(activations.wasRunning(2)).isFalse();
    }

    @Test
    void aDelayedComponentIsActivatedOnlyOnceItIsRequestedAndItsUserIsNotBlamed() {
        disk.state = ComponentConfigurationDTO.SATISFIED;
        assertThat(names()).isEmpty();

        diskUsers = new Bundle[] {bundle};
        assertThat(names()).containsExactly("disk");
    }

    @Test
    void aComponentWhoseServiceHasFailedIsNotBeingActivated() {
        disk.state = ComponentConfigurationDTO.FAILED_ACTIVATION;
        assertThat(names()).isEmpty();
    }

    @Test
    void aReplacementIsNotBlamedForTheTimeOfItsPredecessor() {
        assertThat(names()).hasSize(1);
        now = BEGIN.plusSeconds(9);
        user.id = 3;
        assertThat(activations.find()).singleElement().matches(one -> !one.isLate(now));
    }

    @Test
    void anActivationOutlastsItsComponentWhileTheBundleStops() {
        assertThat(names()).hasSize(1);
        components.clear();
        bundleState = Bundle.STOPPING;
        assertThat(names()).containsExactly("user");

        bundleState = Bundle.RESOLVED;
        assertThat(names()).isEmpty();
    }
}
