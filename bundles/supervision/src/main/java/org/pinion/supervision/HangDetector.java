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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.EventHook;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a deadline on the life cycle of each plugin: the start and the stop of its bundle, the activation of its components, and the
 * delivery of their settings. A plugin is a deployed bundle, or any third-party bundle that imports a package of Pinion. Thread-safe.
 */
@Component(
        service = {HangDetector.class, ProblemSource.class},
        immediate = true)
public final class HangDetector implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");

    /** The system property that replaces the limit, in seconds. */
    private static final String LIMIT = "pinion.hang.timeout";

    /** The system property that tells the launcher which bundles hang. */
    private static final String HANGING = "pinion.hanging";

    private static final long DEFAULT_LIMIT_SECONDS = 10;

    private final BundleContext context;
    private final Supervisor supervisor;
    private final ServiceComponentRuntime runtime;
    private final Executors executors;
    private final Activations activations;
    private final BundleTransitions transitions = new BundleTransitions();
    private final ConfigDelivery settings;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private final Map<Bundle, Deadline> deadlines = new ConcurrentHashMap<>();
    private @Nullable ServiceRegistration<?> unbuiltServices;

    /**
     * A call into a plugin that has not returned.
     *
     * @param identity stays equal until the call returns
     * @param label what the call is, such as "its start"
     */
    private record Call(Object identity, String label) {
        String reason(Bundle bundle) {
            return "bundle " + bundle.getSymbolicName() + " does not return from " + label;
        }
    }

    /** @param problem null until the deadline has passed */
    private record Deadline(
            Call call, long beginNanos, @Nullable Problem problem) {}

    /** Checks the deadlines only when it is asked to. */
    @Activate
    public HangDetector(
            BundleContext context,
            @Reference Supervisor supervisor,
            @Reference ServiceComponentRuntime runtime,
            @Reference ConfigurationAdmin admin,
            @Reference Executors executors) {
        this.context = context;
        this.runtime = runtime;
        this.supervisor = supervisor;
        this.executors = executors;
        activations = new Activations(context, runtime, executors.clock());
        settings = new ConfigDelivery(admin, executors.clock());
        registrations.add(context.registerService(EventHook.class, transitions, null));
        registrations.add(context.registerService(ConfigurationListener.class, settings, null));
        registrations.add(context.registerService(SynchronousConfigurationListener.class, settings.changes(), null));
    }

    @Deactivate
    void close() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    Activations activations() {
        return activations;
    }

    /** Finds the calls that have begun or returned since the last check, and reports those that are overdue. */
    synchronized void check(List<Bundle> deployed) {
        Map<Bundle, Call> calls = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() > Bundle.RESOLVED && (deployed.contains(bundle) || Plugins.usesPinion(bundle))) {
                runningCall(bundle).ifPresent(call -> calls.put(bundle, call));
            }
        }
        deadlines.keySet().retainAll(calls.keySet());
        calls.forEach((bundle, call) -> deadlines.put(bundle, advance(bundle, call)));
        hideUnbuiltServices(calls.values().stream().anyMatch(call -> call.identity instanceof Activations.Running));
        System.setProperty(HANGING, hanging().map(Bundle::getSymbolicName).collect(Collectors.joining(", ")));
    }

    /** An activation comes first, because a stop and a change of settings may only be waiting for it. */
    private Optional<Call> runningCall(Bundle plugin) {
        Collection<ComponentDescriptionDTO> components = runtime.getComponentDescriptionDTOs(plugin);
        return activations.find(plugin, components).stream()
                .findFirst()
                .map(one -> new Call(one, "the activation of " + one.description().name))
                .or(() -> transitions
                        .running(plugin)
                        .map(event ->
                                new Call(event, event.getType() == BundleEvent.STARTING ? "its start" : "its stop")))
                .or(() -> settings.running(plugin, components)
                        .map(delivery -> new Call(delivery, "a change of its settings")));
    }

    private Deadline advance(Bundle plugin, Call call) {
        Deadline known = deadlines.get(plugin);
        if (known == null || !known.call.equals(call)) {
            return new Deadline(call, executors.nanoTime(), null);
        }
        Duration limit = Duration.ofSeconds(Long.getLong(LIMIT, DEFAULT_LIMIT_SECONDS));
        if (known.problem != null || executors.nanoTime() - known.beginNanos < limit.toNanos()) {
            return known;
        }
        String text = call.reason(plugin) + " within " + limit.toSeconds()
                + " s; replace or remove the plugin, and restart the peer to free the thread";
        LOG.warn("{}", text);
        supervisor.leftOut().suspect(plugin.getSymbolicName(), call.reason(plugin));
        Problem problem = new Problem("plugin-hangs", text, executors.clock().instant());
        return new Deadline(call, known.beginNanos, problem);
    }

    /** The hook slows every service event down, so it exists only during the activation of a plugin. */
    private void hideUnbuiltServices(boolean isNeeded) {
        if (isNeeded && unbuiltServices == null) {
            unbuiltServices =
                    context.registerService(EventListenerHook.class, new UnbuiltServices(context, activations), null);
        } else if (!isNeeded && unbuiltServices != null) {
            unbuiltServices.unregister();
            unbuiltServices = null;
        }
    }

    private Stream<Bundle> hanging() {
        return deadlines.keySet().stream()
                .filter(plugin -> hangOf(plugin).isPresent())
                .sorted();
    }

    private Optional<Deadline> deadline(Bundle bundle) {
        return Optional.ofNullable(deadlines.get(bundle));
    }

    /** The call in which a bundle hangs. */
    Optional<String> hangOf(Bundle bundle) {
        return deadline(bundle).filter(one -> one.problem != null).map(one -> one.call.reason(bundle));
    }

    /** The same if it is the start or stop of the bundle, so that this cannot be uninstalled. */
    Optional<String> lockingHangOf(Bundle bundle) {
        return deadline(bundle)
                .filter(one -> one.call.identity instanceof BundleEvent)
                .flatMap(one -> hangOf(bundle));
    }

    boolean isInLifecycle(Bundle bundle) {
        return deadlines.containsKey(bundle);
    }

    @Override
    public List<Problem> problems() {
        return hanging()
                .flatMap(plugin -> deadline(plugin).map(Deadline::problem).stream())
                .toList();
    }
}
