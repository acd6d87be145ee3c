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
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.spi.start.internal.PendingStart;

/** Judges the bundles of a deployment by their states, their components and their deadlines. Any thread. */
record BundleHealth(BundleContext context, ServiceComponentRuntime runtime, HangDetector hangs) {
    /** The first hang or failed activation. */
    Optional<String> failure(List<Bundle> bundles) {
        return bundles.stream()
                .flatMap(bundle -> hangs.hangOf(bundle).or(() -> failedComponent(bundle)).stream())
                .findFirst();
    }

    private Optional<String> failedComponent(Bundle bundle) {
        for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs(bundle)) {
            for (ComponentConfigurationDTO one : runtime.getComponentConfigurationDTOs(description)) {
                if (one.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                    return Optional.of(description.name + ": " + ComponentReason.of(one));
                }
            }
        }
        return backgroundStarts(bundle)
                .filter(start -> start.failure().isPresent())
                .map(start -> start.component() + ": " + ComponentReason.of(start))
                .findFirst();
    }

    private Stream<PendingStart> backgroundStarts(Bundle bundle) {
        return RegisteredServices.values(context, PendingStart.class).stream()
                .filter(start -> runtime.getComponentDescriptionDTO(bundle, start.component()) != null);
    }

    boolean isActivating(List<Bundle> bundles) {
        return bundles.stream()
                .anyMatch(bundle -> hangs.isInLifecycle(bundle)
                        || backgroundStarts(bundle).findAny().isPresent());
    }

    /** Names the first bundle that does not run. */
    Optional<String> stopped(List<Bundle> bundles) {
        return bundles.stream()
                .filter(bundle ->
                        bundle.getState() != (FileInstaller.isFragment(bundle) ? Bundle.RESOLVED : Bundle.ACTIVE))
                .map(bundle -> "bundle " + bundle.getSymbolicName()
                        + " is not running; start it with bundle:start, or copy the file again")
                .findFirst();
    }

    /** The hang that keeps one of the bundles from being uninstalled. Once that is overdue, any hang of a stopping bundle counts. */
    Optional<String> blockedStop(List<Bundle> bundles, boolean isOverdue) {
        return bundles.stream()
                .flatMap(bundle -> (isOverdue && bundle.getState() == Bundle.STOPPING
                                ? hangs.hangOf(bundle)
                                : hangs.lockingHangOf(bundle))
                        .stream())
                .findFirst();
    }
}
