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
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.start.internal.StartProgress;

/**
 * Until the peer was ready once: ends the process when a component that service.json asks for is still being activated, or
 * still has no bundle that starts, when the time for that is over. Framework property {@value #LIMIT} is that time in
 * seconds. It does not apply to a background start, such as that of a datastore. In a Karaf that ran before, bundles that are
 * missing are only named: somebody may install them later.
 */
@Component(
        service = {},
        immediate = true)
public final class StartWatch {
    static final String LIMIT = "pinion.activation.timeout";

    private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(2);
    private static final Duration AGAIN = Duration.ofSeconds(5);
    /** An orderly stop waits for what blocks. */
    private static final Duration STOPPING = Duration.ofSeconds(10);

    private static final int MAX_QUEUED = 8;

    private final Sections sections;
    private final Supervisor supervisor;
    private final StartProgress progress;
    private final ServiceComponentRuntime runtime;
    private final Executors executors;
    private final BrokenBundles broken;
    private final Activations activations;
    private final Lane lane;
    private final Duration limit;

    /** Begins to count. */
    @Activate
    public StartWatch(
            BundleContext context,
            @Reference ConfigurationAdmin admin,
            @Reference Supervisor supervisor,
            @Reference StartProgress progress,
            @Reference ServiceComponentRuntime runtime,
            @Reference DeployFolder deployed,
            @Reference HangDetector hangs,
            @Reference Executors executors) {
        sections = new Sections(admin);
        this.supervisor = supervisor;
        this.progress = progress;
        this.runtime = runtime;
        this.executors = executors;
        broken = new BrokenBundles(context, deployed::startFailure);
        activations = hangs.activations();
        String property = context.getProperty(LIMIT);
        limit = property == null ? DEFAULT_LIMIT : Duration.ofSeconds(Long.parseLong(property));
        lane = executors.lane("supervision.start", MAX_QUEUED);
        lane.schedule(limit, this::look);
    }

    /** Ends watching. */
    @Deactivate
    void close() {
        lane.close();
    }

    private void look() {
        if (supervisor.isLate()) {
            supervisor.tellAbsent(absent());
        }
        if (supervisor.wasOperational() && progress.pending().isEmpty()) {
            return;
        }
        Instant now = executors.clock().instant();
        if (findLate(now)) {
            lane.schedule(STOPPING, () -> Runtime.getRuntime().halt(1));
        } else {
            lane.schedule(AGAIN, this::look);
        }
    }

    private boolean findLate(Instant now) {
        boolean found = false;
        for (Activations.Running running : activations.find()) {
            if ((supervisor.isAskedFor(running.description()) || !supervisor.isBooted())
                    && !running.since().plus(limit).isAfter(now)) {
                supervisor.endFor(running.description().name, running.reason(now));
                found = true;
            }
        }
        for (Sections.Section section : absent()) {
            if (supervisor.isNeeded(section)
                    && !supervisor.isLate()
                    && !supervisor.wasOperational()
                    && supervisor.leftOut().isEmpty()) {
                String reason = broken.find(now).stream()
                        .filter(one -> one.type().equals(section.type().replace("_", "")))
                        .map(BrokenBundles.Broken::reason)
                        .findFirst()
                        .orElse("no bundle provides " + section.label());
                supervisor.endFor(section.pid(), reason);
                found = true;
            }
        }
        return found;
    }

    /** Sections that no installed component takes. */
    private List<Sections.Section> absent() {
        Set<String> described = new HashSet<>();
        for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs()) {
            described.addAll(Arrays.asList(description.configurationPid));
        }
        return sections.without(described);
    }
}
