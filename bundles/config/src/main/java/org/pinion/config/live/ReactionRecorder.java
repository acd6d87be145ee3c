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

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogLevel;
import org.osgi.service.log.LogListener;
import org.osgi.service.log.LogReaderService;
import org.pinion.common.Waits;
import org.pinion.config.schema.ActiveSection;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.internal.HttpListening;

/**
 * Records how components react to one change of their configurations. It listens only while it is open.
 *
 * <p>Declarative Services reports an exception of a {@code @Modified} method in one way only, as an error in the Log
 * Service, so this class reads the log.
 */
final class ReactionRecorder implements ComponentWatch.Reactions, LogListener, ServiceListener {
    private static final String MARKER = "org.pinion.config.marker.";

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final FrameworkComponentWatch components;
    private final @Nullable ServiceReference<LogReaderService> logReference;
    private final @Nullable LogReaderService log;

    /** The components that have a {@code @Modified} method, by the label of their section. */
    private final Map<String, List<ComponentDescriptionDTO>> modifiable = new HashMap<>();

    /** Sections whose components had not failed before: a change that may repair one is never refused. */
    private final List<ActiveSection> healthy;

    private final Map<String, String> exceptions = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<HttpListening>> listening = new ConcurrentHashMap<>();

    ReactionRecorder(
            BundleContext context,
            ConfigurationAdmin admin,
            FrameworkComponentWatch components,
            List<ActiveSection> sections) {
        this.context = context;
        this.admin = admin;
        this.components = components;
        healthy = sections.stream()
                .filter(section -> !components.hasFailed(section))
                .toList();
        for (ActiveSection section : sections) {
            modifiable.put(
                    section.label(),
                    components.componentsOf(section).stream()
                            .filter(description -> description.modified != null)
                            .toList());
        }
        logReference = context.getServiceReference(LogReaderService.class);
        log = logReference == null ? null : context.getService(logReference);
        if (log != null) {
            log.addLogListener(this);
        }
        try {
            context.addServiceListener(this, "(objectClass=" + HttpListening.class.getName() + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void logged(LogEntry entry) {
        Throwable thrown = entry.getException();
        if (thrown == null || entry.getLogLevel() != LogLevel.ERROR) {
            return;
        }
        String message = String.valueOf(entry.getMessage());
        modifiable.forEach((label, descriptions) -> {
            if (descriptions.stream().anyMatch(description -> isAboutModified(message, description))) {
                exceptions.putIfAbsent(label, Objects.requireNonNullElse(thrown.getMessage(), thrown.toString()));
            }
        });
    }

    /** Felix SCR names the component in brackets: by its name with {@code ds.log.extension}, otherwise by its class. */
    private static boolean isAboutModified(String message, ComponentDescriptionDTO component) {
        boolean named = List.of(component.name, component.implementationClass).stream()
                .anyMatch(name -> message.contains("[" + name + "(") || message.contains("[" + name + "]"));
        return named && message.contains(" " + component.modified + " ");
    }

    @Override
    public void serviceChanged(ServiceEvent event) {
        if (event.getType() == ServiceEvent.REGISTERED
                && context.getService(event.getServiceReference()) instanceof HttpListening now) {
            context.ungetService(event.getServiceReference());
            listeningOf(now.api()).complete(now);
        }
    }

    private CompletableFuture<HttpListening> listeningOf(String api) {
        return listening.computeIfAbsent(api, name -> new CompletableFuture<>());
    }

    /** Config Admin delivers events in order on one thread, so all earlier ones are processed when a marker arrives. */
    @Override
    public boolean awaitDelivery(Duration limit) {
        String marker = MARKER + UUID.randomUUID();
        CompletableFuture<String> arrived = new CompletableFuture<>();
        ConfigurationListener listener = event -> {
            if (event.getPid().equals(marker)) {
                arrived.complete(marker);
            }
        };
        ServiceRegistration<?> registration = context.registerService(ConfigurationListener.class, listener, null);
        try {
            admin.getConfiguration(marker, "?").delete();
            return await(arrived, limit).isPresent();
        } catch (IOException e) {
            return false;
        } finally {
            registration.unregister();
        }
    }

    @Override
    public List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        exceptions.forEach((label, reason) -> refusals.add(label + " refused the change: " + reason));
        for (ActiveSection section : healthy) {
            components.activate(section);
            if (components.hasFailed(section) && !exceptions.containsKey(section.label())) {
                refusals.add(section.label() + " refused the change: " + components.reason(section));
            }
        }
        return refusals;
    }

    @Override
    public Optional<String> listenerFailure(String api, Duration limit) {
        return await(listeningOf(api), limit).flatMap(HttpListening::failure);
    }

    private static <T> Optional<T> await(CompletableFuture<T> future, Duration limit) {
        try {
            return Optional.of(Waits.await(future, limit, "the reaction to a change"));
        } catch (ClusterException unknown) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        context.removeServiceListener(this);
        if (log != null) {
            log.removeLogListener(this);
            context.ungetService(logReference);
        }
    }
}
