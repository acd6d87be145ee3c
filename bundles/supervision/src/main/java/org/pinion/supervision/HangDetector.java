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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds calls into plugins that do not return, on whichever thread, by sampling stacks. A plugin is a deployed bundle, or any third-party
 * bundle that imports a package of Pinion. Without plugins no stack is read. Thread-safe.
 */
@Component(
        service = {HangDetector.class, ProblemSource.class},
        immediate = true)
public final class HangDetector implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    /** The system property that replaces both limits, in seconds. */
    private static final String LIMIT = "pinion.hang.timeout";
    /** The system property that tells the launcher which bundles hang. */
    private static final String HANGING = "pinion.hanging";

    private static final Duration LIFECYCLE_LIMIT = Duration.ofSeconds(10);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
    /** Reading all stacks pauses the JVM, so the polls in between read only those of the calls found. */
    private static final int POLLS_PER_SCAN = 8;

    private final BundleContext context;
    private final Supervisor supervisor;
    private final ServiceComponentRuntime runtime;
    private final Executors executors;
    private final Map<Thread, RunningCall> calls = new ConcurrentHashMap<>();
    private Map<Bundle, Long> indexed = Map.of();
    private final Map<String, Bundle> owners = new HashMap<>();
    private final Map<Thread, ServiceRegistration<?>> hooks = new HashMap<>();
    private int polls;

    /** A call keeps its bundle, because a replacement of that has the same class names. It has a problem once it is overdue. */
    private record RunningCall(
            Bundle bundle,
            PluginFrame frame,
            long beginNanos,
            @Nullable Problem problem) {
        String reason() {
            return "bundle " + bundle.getSymbolicName() + " does not return from " + frame.entry();
        }
    }

    /** Looks only when it is polled. */
    @Activate
    public HangDetector(
            BundleContext context,
            @Reference Supervisor supervisor,
            @Reference ServiceComponentRuntime runtime,
            @Reference Executors executors) {
        this.context = context;
        this.runtime = runtime;
        this.supervisor = supervisor;
        this.executors = executors;
    }

    /** Follows the known calls, and now and then looks for new ones. */
    synchronized void poll(List<Bundle> deployed) {
        polls = (polls + 1) % POLLS_PER_SCAN;
        if (polls == 0) {
            scan(deployed);
        } else {
            follow();
        }
    }

    /** Looks for new calls now. */
    synchronized void scan(List<Bundle> deployed) {
        follow();
        index(deployed);
        if (owners.isEmpty()) {
            return;
        }
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> PluginFrame.find(
                                List.of(stack), type -> owners.containsKey(LeftThreads.outer(type)))
                        .ifPresent(frame -> {
                            Bundle bundle = Objects.requireNonNull(
                                    owners.get(LeftThreads.outer(frame.entry().getClassName())));
                            if (calls.putIfAbsent(thread, new RunningCall(bundle, frame, executors.nanoTime(), null))
                                            == null
                                    && frame.isActivation()) {
                                hooks.put(thread, UnbuiltServices.register(context, runtime, bundle, thread, frame));
                            }
                        }));
    }

    private void follow() {
        if (calls.isEmpty()) {
            return;
        }
        calls.entrySet()
                .removeIf(call ->
                        !call.getValue().frame.isIn(List.of(call.getKey().getStackTrace())));
        for (Thread thread : List.copyOf(hooks.keySet())) {
            if (!calls.containsKey(thread)) {
                Objects.requireNonNull(hooks.remove(thread)).unregister();
            }
        }
        calls.replaceAll((thread, call) -> call.problem == null ? judge(call) : call);
        System.setProperty(
                HANGING,
                hanging().map(call -> call.bundle.getSymbolicName()).distinct().collect(Collectors.joining(", ")));
    }

    private RunningCall judge(RunningCall call) {
        Duration usual = call.frame.isLifecycle() ? LIFECYCLE_LIMIT : CALL_LIMIT;
        long seconds = Long.getLong(LIMIT, usual.toSeconds());
        if (executors.nanoTime() - call.beginNanos < TimeUnit.SECONDS.toNanos(seconds)) {
            return call;
        }
        String text = call.reason() + " within " + seconds
                + " s; replace or remove the plugin, and restart the peer to free the thread";
        LOG.warn("{}", text);
        supervisor.leftOut().suspect(call.bundle.getSymbolicName(), call.reason());
        return new RunningCall(
                call.bundle,
                call.frame,
                call.beginNanos,
                new Problem("plugin-hangs", text, executors.clock().instant()));
    }

    private void index(List<Bundle> deployed) {
        Map<Bundle, Long> plugins = new TreeMap<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() > Bundle.RESOLVED
                    && !isBuiltIn(bundle)
                    && (deployed.contains(bundle) || indexed.containsKey(bundle) || importsPinion(bundle))) {
                plugins.put(bundle, bundle.getLastModified());
            }
        }
        if (!plugins.equals(indexed)) {
            indexed = plugins;
            owners.clear();
            for (Bundle bundle : plugins.keySet()) {
                try {
                    LeftThreads.classes(bundle).forEach(type -> owners.put(type, bundle));
                } catch (IllegalStateException e) {
                    LOG.debug("bundle {} was uninstalled meanwhile", bundle.getBundleId());
                }
            }
        }
    }

    private static boolean importsPinion(Bundle bundle) {
        return String.valueOf(bundle.getHeaders("").get(Constants.IMPORT_PACKAGE))
                .contains("org.pinion.");
    }

    /** Whether a bundle is one of Pinion's own. */
    static boolean isBuiltIn(Bundle bundle) {
        return bundle.getLocation().startsWith("mvn:org.pinion/");
    }

    private Stream<RunningCall> hanging() {
        return calls.values().stream().filter(call -> call.problem != null);
    }

    /** Where a bundle hangs. */
    Optional<String> hangOf(long bundleId) {
        return hanging()
                .filter(call -> call.bundle.getBundleId() == bundleId)
                .map(RunningCall::reason)
                .findFirst();
    }

    /** Where a bundle hangs so that it cannot be uninstalled. */
    Optional<String> lockingHangOf(Bundle bundle) {
        return hanging()
                .filter(call -> call.bundle.equals(bundle) && call.frame.locksBundle())
                .map(RunningCall::reason)
                .findFirst();
    }

    boolean isInLifecycle(Bundle bundle) {
        return calls.values().stream().anyMatch(call -> call.bundle.equals(bundle) && call.frame.isLifecycle());
    }

    /** The stacks of all threads except those left in uninstalled bundles, which would be blamed on their replacements. */
    Map<Thread, StackTraceElement[]> stacks() {
        Map<Thread, StackTraceElement[]> stacks = Thread.getAllStackTraces();
        for (Map.Entry<Thread, RunningCall> call : calls.entrySet()) {
            if (call.getValue().bundle.getState() == Bundle.UNINSTALLED) {
                stacks.remove(call.getKey());
            }
        }
        return stacks;
    }

    @Override
    public List<Problem> problems() {
        Map<Bundle, Problem> first = new TreeMap<>();
        for (RunningCall call : calls.values()) {
            if (call.problem != null) {
                first.putIfAbsent(call.bundle, call.problem);
            }
        }
        return List.copyOf(first.values());
    }
}
