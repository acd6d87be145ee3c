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

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.toolkit.internal.Deployments;

/**
 * Lists the components from what the framework knows: the component runtime, the services, Config Admin, and bundles that
 * did not start. Each call looks anew; nothing runs in between.
 */
@Component(service = Components.class, immediate = true)
public final class ComponentList implements Components {
    private static final Comparator<Row> ORDER =
            Comparator.comparing(Row::type).thenComparing(Row::implementation).thenComparing(Row::bundleId);

    private static final int SATISFIED = 2;
    private static final int LAST_START_LEVEL = 100;

    private final BundleContext context;
    private final ServiceComponentRuntime runtime;
    private final Sections sections;
    private final Executors executors;
    private final ComponentTimes times;
    private final BrokenBundles broken;
    private final DeployFolder deployed;
    private final HangDetector hangs;

    /** Starts to note when bundles and components start. */
    @Activate
    public ComponentList(
            BundleContext context,
            @Reference ServiceComponentRuntime runtime,
            @Reference ConfigurationAdmin admin,
            @Reference DeployFolder deployed,
            @Reference HangDetector hangs,
            @Reference Executors executors) {
        this.context = context;
        this.runtime = runtime;
        sections = new Sections(admin);
        this.executors = executors;
        times = new ComponentTimes(executors.clock());
        broken = new BrokenBundles(context, deployed::startFailure);
        this.deployed = deployed;
        this.hangs = hangs;
        context.addBundleListener(times);
        try {
            context.addServiceListener(times, "(" + ComponentConstants.COMPONENT_ID + "=*)");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Forgets what was noted. */
    @Deactivate
    public void close() {
        context.removeBundleListener(times);
        context.removeServiceListener(times);
    }

    @Override
    public synchronized List<Row> list() {
        List<Activations.Running> activating = hangs.activations().find();
        Instant now = executors.clock().instant();
        List<Row> rows = new ArrayList<>();
        Set<String> described = new HashSet<>();
        Map<String, Long> winners = new HashMap<>();
        List<Found> found = found(described);
        ComponentTypes.SINGLE.forEach(type -> winner(type, found).ifPresent(id -> winners.put(type, id)));
        for (Found one : found) {
            rows.add(row(one, activating, now, winners, found));
        }
        for (BrokenBundles.Broken one : broken.find(now)) {
            rows.add(new Row(
                    one.type(),
                    one.implementation(),
                    label(one.bundle()),
                    one.bundle().getBundleId(),
                    State.FAILED,
                    Instant.EPOCH,
                    one.reason()));
        }
        rows.addAll(failedFiles());
        rows.addAll(onStandby(described));
        rows.addAll(unprovided(described));
        rows.sort(ORDER);
        return List.copyOf(rows);
    }

    /** The files in {@code deploy/} that brought no bundle. */
    private List<Row> failedFiles() {
        return deployed.list().stream()
                .filter(one -> one.state() == Deployments.State.FAILED
                        && one.bundleIds().isEmpty())
                .map(one ->
                        new Row(ComponentTypes.UNKNOWN, one.file(), "", -1, State.FAILED, Instant.EPOCH, one.reason()))
                .toList();
    }

    /** A described component of a type and the best of its configurations, null when it has none. */
    private record Found(
            String type,
            String implementation,
            ComponentDescriptionDTO description,
            @Nullable ComponentConfigurationDTO best) {
        long id() {
            return best == null ? -1 : best.id;
        }
    }

    private List<Found> found(Set<String> described) {
        List<Found> found = new ArrayList<>();
        for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs()) {
            described.addAll(Arrays.asList(description.configurationPid));
            String type = ComponentTypes.of(description.name, Arrays.asList(description.serviceInterfaces));
            if (!type.isEmpty()) {
                Collection<ComponentConfigurationDTO> all = runtime.getComponentConfigurationDTOs(description);
                found.add(new Found(
                        type,
                        ComponentTypes.implementation(type, description.name),
                        description,
                        all.stream()
                                .max(Comparator.comparingInt(ComponentList::rank))
                                .orElse(null)));
            }
        }
        return found;
    }

    private static int rank(ComponentConfigurationDTO configuration) {
        return switch (configuration.state) {
            case ComponentConfigurationDTO.ACTIVE -> SATISFIED + 1;
            case ComponentConfigurationDTO.SATISFIED -> SATISFIED;
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> SATISFIED - 1;
            default -> 0;
        };
    }

    /** The component of a type that everybody uses: the highest ranking, then the oldest, of those that work. */
    private Optional<Long> winner(String type, List<Found> found) {
        Set<Object> working = new HashSet<>();
        found.stream()
                .filter(one -> one.type.equals(type) && one.best != null && rank(one.best) >= SATISFIED)
                .forEach(one -> working.add(one.id()));
        return RegisteredServices.references(context, ComponentTypes.contract(type)).stream()
                .filter(reference -> working.contains(ComponentTimes.component(reference)))
                .max(Comparator.naturalOrder())
                .map(ComponentTimes::component)
                .map(Long.class::cast);
    }

    private Row row(
            Found one, List<Activations.Running> activating, Instant now, Map<String, Long> winners, List<Found> all) {
        long bundle = one.description.bundle.id;
        Optional<Activations.Running> running = activating.stream()
                .filter(any -> any.description().bundle.id == bundle
                        && any.description().name.equals(one.description.name))
                .findFirst();
        State state = one.best == null ? State.OFF : state(one.best);
        String reason = one.best == null ? ComponentReason.noSection(one.description) : ComponentReason.of(one.best);
        Long winner = winners.get(one.type);
        Optional<String> hang = Optional.ofNullable(context.getBundle(bundle)).flatMap(hangs::hangOf);
        if (running.isPresent()) {
            state = running.get().isLate(now) ? State.FAILED : State.WAITING;
            reason = running.get().reason(now);
        } else if (hang.isPresent()) {
            state = State.FAILED;
            reason = hang.get();
        } else if (winner != null && winner != one.id() && (state == State.ACTIVE || state == State.READY)) {
            state = State.SHADOWED;
            reason = shadowedBy(winner, all);
        }
        for (PendingStart start : RegisteredServices.values(context, PendingStart.class)) {
            if (start.component().equals(one.description.name)) {
                state = start.failure().isPresent() ? State.FAILED : State.WAITING;
                reason = ComponentReason.of(start);
            }
        }
        String deaf = one.type.equals("api") ? listenFailure(one.implementation) : "";
        if (!deaf.isEmpty()) {
            state = State.FAILED;
            reason = deaf;
        }
        boolean came = state == State.ACTIVE || state == State.READY || state == State.SHADOWED;
        Instant since = came ? times.ofComponent(one.id(), bundle) : times.ofBundle(bundle);
        String label = one.description.bundle.symbolicName + " " + one.description.bundle.version;
        return new Row(one.type, one.implementation, label, bundle, state, since, reason);
    }

    /** Why an API does not listen where it should; empty if it does. */
    private String listenFailure(String api) {
        for (HttpListening listening : RegisteredServices.values(context, HttpListening.class)) {
            if (listening.api().equals(api) && listening.failure().isPresent()) {
                return ComponentReason.shortened(listening.failure().get());
            }
        }
        return "";
    }

    private static String shadowedBy(long winner, List<Found> all) {
        return all.stream()
                .filter(one -> one.id() == winner)
                .findFirst()
                .map(one -> one.implementation + " of bundle " + one.description.bundle.id
                        + " is preferred: its service.ranking is higher, or equal and it is older")
                .orElse("another one is preferred");
    }

    private static State state(ComponentConfigurationDTO configuration) {
        return switch (configuration.state) {
            case ComponentConfigurationDTO.ACTIVE -> State.ACTIVE;
            case ComponentConfigurationDTO.SATISFIED -> State.READY;
            case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> State.OFF;
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> State.FAILED;
            default -> State.WAITING;
        };
    }

    /** Implementations that were not chosen: {@code config} has moved their bundles beyond the last start level. */
    private List<Row> onStandby(Set<String> described) {
        List<Row> rows = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            String pid = String.valueOf(bundle.getSymbolicName());
            String type = ComponentTypes.ofPid(pid);
            BundleStartLevel level =
                    type.isEmpty() || described.contains(pid) || bundle.getState() == Bundle.UNINSTALLED
                            ? null
                            : bundle.adapt(BundleStartLevel.class);
            if (level != null && level.getStartLevel() > LAST_START_LEVEL) {

                rows.add(new Row(
                        type,
                        ComponentTypes.implementation(type, pid),
                        label(bundle),
                        bundle.getBundleId(),
                        State.OFF,
                        Instant.EPOCH,
                        "no configuration " + pid));
            }
        }
        return rows;
    }

    /** Sections that no installed component takes. */
    private List<Row> unprovided(Set<String> described) {
        List<Row> rows = new ArrayList<>();
        for (Sections.Section section : sections.without(described)) {
            String type = ComponentTypes.ofPid(section.pid());
            if (!type.isEmpty()) {
                rows.add(new Row(
                        type,
                        ComponentTypes.implementation(type, section.pid()),
                        "",
                        -1,
                        State.WAITING,
                        Instant.EPOCH,
                        "no bundle provides it"
                                + FeatureCatalog.ofBundle(section.pid())
                                        .map("; it belongs to the feature "::concat)
                                        .orElse("")));
            }
        }
        return rows;
    }

    private static String label(Bundle bundle) {
        return bundle.getSymbolicName() + " " + bundle.getVersion();
    }
}
