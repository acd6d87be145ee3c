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
package org.pinion.config.live;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.config.schema.ActiveSection;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Components;

/** Observes components through the service registry and the component runtime. Any thread. */
public final class FrameworkComponentWatch implements ComponentWatch {
    private final BundleContext context;
    private final ConfigurationAdmin admin;

    /** Observes the framework of {@code context}, whose components get their configurations from {@code admin}. */
    public FrameworkComponentWatch(BundleContext context, ConfigurationAdmin admin) {
        this.context = context;
        this.admin = admin;
    }

    @Override
    public List<String> pids() {
        Stream<String> standby = Stream.of(context.getBundles())
                .filter(StandbyBundles::isOnStandby)
                .map(Bundle::getSymbolicName);
        return call(
                        ServiceComponentRuntime.class,
                        runtime -> Stream.concat(
                                        standby,
                                        runtime.getComponentDescriptionDTOs().stream()
                                                .flatMap(description -> Stream.of(description.configurationPid)))
                                .sorted()
                                .distinct()
                                .toList())
                .orElseThrow(() -> new ClusterException(ErrorCode.UNAVAILABLE, "the component runtime is unavailable"));
    }

    /** The result of a call to a service; empty if the service is not registered. */
    <S, T> Optional<T> call(Class<S> type, Function<S, T> call) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (reference == null || service == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(call.apply(service));
        } finally {
            release(reference);
        }
    }

    /** The components that take their configuration from a section. */
    List<ComponentDescriptionDTO> componentsOf(ActiveSection section) {
        return call(ServiceComponentRuntime.class, ServiceComponentRuntime::getComponentDescriptionDTOs)
                .orElse(List.of())
                .stream()
                .filter(description -> List.of(description.configurationPid).contains(section.pid()))
                .toList();
    }

    /** Whether the last activation of a component of the section failed. */
    boolean hasFailed(ActiveSection section) {
        return call(
                        ServiceComponentRuntime.class,
                        runtime -> componentsOf(section).stream()
                                .flatMap(description -> runtime.getComponentConfigurationDTOs(description).stream())
                                .anyMatch(one -> one.state == ComponentConfigurationDTO.FAILED_ACTIVATION))
                .orElse(false);
    }

    /** Activates the delayed components of a section, which otherwise show a failure only at their first use. */
    void activate(ActiveSection section) {
        for (ServiceReference<?> reference : references(filter(section))) {
            if (context.getService(reference) != null) {
                release(reference);
            }
        }
    }

    @Override
    public Lease awaitActive(ActiveSection section, Duration limit) {
        String filter = filter(section);
        await(filter, limit, ServiceEvent.REGISTERED, () -> !references(filter).isEmpty());
        ServiceReference<?> reference = references(filter).stream().findFirst().orElse(null);
        // A delayed component is activated only when its service is requested.
        if (reference == null || context.getService(reference) == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, section.label() + " does not start: " + reason(section));
        }
        return () -> release(reference);
    }

    private void release(ServiceReference<?> reference) {
        try {
            context.ungetService(reference);
        } catch (IllegalStateException e) {
            Objects.requireNonNull(e); // This bundle is stopping, and the framework releases its services.
        }
    }

    @Override
    public boolean awaitStopped(ActiveSection section, Duration limit) {
        String filter = filter(section);
        if (!await(
                filter,
                limit,
                ServiceEvent.UNREGISTERING,
                () -> references(filter).isEmpty())) {
            return false;
        }
        // A component closes its ports and files after its services are unregistered.
        try (Reactions reactions = record(List.of())) {
            return reactions.awaitDelivery(limit);
        }
    }

    @Override
    public Reactions record(List<ActiveSection> sections) {
        return new ReactionRecorder(context, admin, this, sections);
    }

    private static String filter(ActiveSection section) {
        return "(" + ActiveSection.SECTION + "=" + section.label() + ")";
    }

    private Collection<ServiceReference<?>> references(String filter) {
        try {
            ServiceReference<?>[] found = context.getAllServiceReferences(null, filter);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the condition holds, or an event of that type occurs within the limit. */
    private boolean await(String filter, Duration limit, int type, BooleanSupplier condition) {
        CompletableFuture<Boolean> met = new CompletableFuture<>();
        ServiceListener listener = event -> {
            if (event.getType() == type) {
                met.complete(true);
            }
        };
        try {
            context.addServiceListener(listener, filter);
            return condition.getAsBoolean() || met.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        } finally {
            context.removeServiceListener(listener);
        }
    }

    /** Why the component of a section is not active, as {@code cluster:components} reports it. */
    String reason(ActiveSection section) {
        Set<Long> bundles = componentsOf(section).stream()
                .map(description -> description.bundle.id)
                .collect(Collectors.toSet());
        return call(Components.class, Components::list).orElse(List.of()).stream()
                .filter(row -> bundles.contains(row.bundleId()) && !row.reason().isEmpty())
                .filter(row -> row.type().equals(section.type().replace("_", "")))
                .min(Comparator.comparing(row -> row.state() != Components.State.FAILED))
                .map(Components.Row::reason)
                .orElse("see the log for the reason");
    }
}
