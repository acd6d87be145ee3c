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
package org.pinion.plugins;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.pinion.plugins.PluginReceipt.Installation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.Deployments;
import org.pinion.toolkit.internal.Deployments.Deployment;

/** Brings this peer's deployed files and settings in line with an installation. Each call is safe to repeat; one thread at a time makes changes. */
final class PluginInstaller {
    private static final List<String> EXTENSIONS = List.of("jar", "kar");

    /** The types whose components run side by side, so that switching one on replaces nothing. */
    private static final Set<String> ADDITIVE_TYPES =
            Set.of("api", "informer", "access", "maintenance", "names", "observations");

    private static final Pattern SECTION_PID = Pattern.compile("org\\.pinion\\.([a-z]+)\\.([\\w-]+)");
    private static final Map<String, String> TYPE_KEYS =
            Map.of("pintracker", "pin_tracker", "ipfsconnector", "ipfs_connector");

    private final PluginFolder folder;
    private final ReadinessCheck readiness;
    private final PluginReliance reliance;
    private final Part<Deployments> deployments;
    private final Part<Components> components;
    private final Part<LiveConfig> config;
    private final Part<PolicySettings> policy;
    private final Part<ServiceComponentRuntime> runtime;

    PluginInstaller(PluginFolder folder, ReadinessCheck readiness, PluginReliance reliance, Parts parts) {
        this.reliance = reliance;
        this.folder = folder;
        this.readiness = readiness;
        deployments = parts.of(Deployments.class);
        components = parts.of(Components.class);
        config = parts.of(LiveConfig.class);
        policy = parts.of(PolicySettings.class);
        runtime = parts.of(ServiceComponentRuntime.class);
    }

    private static String fileName(String name, String extension) {
        return "cluster-" + name + "." + extension;
    }

    Optional<Deployment> deployment(String name) {
        return deployments.get().list().stream()
                .filter(one ->
                        EXTENSIONS.stream().anyMatch(extension -> one.file().equals(fileName(name, extension))))
                .findFirst();
    }

    private List<Long> bundlesOf(String name) {
        return deployment(name).map(Deployment::bundleIds).orElse(List.of());
    }

    private List<Components.Row> componentsOf(String name) {
        List<Long> bundles = bundlesOf(name);
        return components.get().list().stream()
                .filter(row -> bundles.contains(row.bundleId()))
                .toList();
    }

    /** Why a plugin cannot be removed yet; empty if it can. */
    Optional<String> whyNeeded(String name) {
        return reliance.onComponents(componentsOf(name))
                .or(() -> neededMetrics(name).stream().findFirst().map(PluginReliance::needs))
                .or(() -> sectionsOf(name).keySet().stream()
                        .filter(section -> policy.get().entries().values().stream()
                                .anyMatch(entry -> entry.section().equals(section)))
                        .map(section ->
                                "the cluster policy sets " + section + "; run \"config unset " + section + "\" first")
                        .findFirst());
    }

    private Set<String> neededMetrics(String name) {
        return reliance.metricsOf(bundlesOf(name));
    }

    /** As {@link #change}, but it also fails if the new version drops a metric that allocation needs. */
    void update(String name, Installation wanted, boolean hasFile) {
        Set<String> needed = neededMetrics(name);
        change(name, wanted, hasFile);
        if (!needed.isEmpty()) {
            readiness.await(() -> reliance.unmeasured(needed));
        }
    }

    /** Deletes a plugin's deployed file without waiting for anything. */
    void withdraw(String name) {
        Deployments deployer = deployments.now();
        if (deployer != null) {
            EXTENSIONS.forEach(extension -> deployer.undeploy(fileName(name, extension), Duration.ZERO));
        }
    }

    /** Installs, or uninstalls for null. A {@link ClusterException} leaves the peer in between. */
    void change(String name, @Nullable Installation wanted, boolean hasFile) {
        for (String extension : EXTENSIONS) {
            if (wanted == null || !extension.equals(wanted.release().extension())) {
                deployments.get().undeploy(fileName(name, extension), ReadinessCheck.TIMEOUT);
            }
        }
        if (wanted == null) {
            unassign(name, key -> true);
            return;
        }
        Map<String, String> values = wanted.settings().values();
        // The schema that is still installed knows the keys that go.
        unassign(name, key -> !isSection(key) && !values.containsKey(key));
        if (!hasFile) {
            // A component may fail only for want of its settings, so the result counts once it has them.
            Deployment deployed = deploy(name, wanted.release());
            if (deployed.state() != Deployments.State.ACTIVE
                    && (values.isEmpty() || sectionsOf(name).isEmpty())) {
                throw failed(deployed.reason());
            }
        }
        if (configure(name, values)) {
            deploy(name, wanted.release());
        }
        readiness.await(() -> awaited(name));
    }

    private Deployment deploy(String name, PluginRelease release) {
        return deployments
                .get()
                .deploy(fileName(name, release.extension()), folder.fetch(name, release), ReadinessCheck.TIMEOUT);
    }

    private static boolean isSection(String name) {
        return name.indexOf('.') == name.lastIndexOf('.');
    }

    /** The sections that a plugin's components read, each with the components that are off without it. */
    private Map<String, List<ComponentDescriptionDTO>> sectionsOf(String name) {
        List<Long> bundles = bundlesOf(name);
        Map<String, List<ComponentDescriptionDTO>> sections = new TreeMap<>();
        if (bundles.isEmpty()) {
            return sections;
        }
        for (ComponentDescriptionDTO component : runtime.get().getComponentDescriptionDTOs()) {
            for (String pid : bundles.contains(component.bundle.id) ? component.configurationPid : new String[0]) {
                Matcher parts = SECTION_PID.matcher(pid);
                if (parts.matches() && !component.configurationPolicy.equals("ignore")) {
                    String section = TYPE_KEYS.getOrDefault(parts.group(1), parts.group(1)) + "." + parts.group(2);
                    sections.computeIfAbsent(section, any -> new ArrayList<>())
                            .addAll(component.configurationPolicy.equals("require") ? List.of(component) : List.of());
                }
            }
        }
        return sections;
    }

    /** Returns whether it has disabled components, which only another deployment enables again. */
    private boolean configure(String name, Map<String, String> values) {
        Map<String, List<ComponentDescriptionDTO>> sections = sectionsOf(name);
        for (String key : values.keySet()) {
            if (!sections.containsKey(PluginSettings.sectionOf(key))) {
                throw failed(key + " is not a setting of the plugin, whose sections are " + sections.keySet()
                        + "; drop it with --set " + key + "=null");
            }
        }
        unassign(name, key -> isSection(key) && !sections.containsKey(key));
        boolean hasDisabled = false;
        for (Map.Entry<String, List<ComponentDescriptionDTO>> entry : sections.entrySet()) {
            String section = entry.getKey();
            Map<String, String> own = new TreeMap<>(values);
            own.keySet().removeIf(key -> !key.startsWith(section + "."));
            boolean switchesOn =
                    !entry.getValue().isEmpty() && ADDITIVE_TYPES.contains(section.substring(0, section.indexOf('.')));
            boolean adds = (switchesOn || !own.isEmpty()) && !hasSection(section);
            if (adds && switchesOn) {
                // Config Admin would activate them on its only thread, which a constructor that hangs would keep.
                entry.getValue().forEach(this::disable);
                hasDisabled = true;
            }
            if (adds || !own.isEmpty()) {
                assign(name, section, own, adds);
            }
        }
        return hasDisabled;
    }

    private void disable(ComponentDescriptionDTO component) {
        if (!readiness.poll(ReadinessCheck.TIMEOUT, runtime.get().disableComponent(component)::isDone)) {
            throw failed("the component runtime does not respond; see this peer's problems");
        }
    }

    private void assign(String name, String section, Map<String, String> values, boolean addsSection) {
        Set<String> assigned = new TreeSet<>(folder.receipt(name).assigned());
        assigned.addAll(values.keySet());
        assigned.addAll(addsSection ? List.of(section) : List.of());
        folder.update(name, receipt -> receipt.assigning(assigned));
        Map<String, String> live = new TreeMap<>(values);
        live.keySet().removeIf(this::isSetByPolicy);
        if (addsSection || !live.isEmpty()) {
            config.get().set(section, new PluginSettings(live).asSection());
        }
        save(section, new PluginSettings(values).asSection());
    }

    private void unassign(String name, Predicate<String> goes) {
        List<String> assigned = folder.receipt(name).assigned();
        List<String> going = assigned.stream().filter(goes).toList();
        for (String key : going) {
            String section = isSection(key) ? key : PluginSettings.sectionOf(key);
            if ((isSection(key) || !going.contains(section)) && hasSection(section)) {
                reset(key);
            }
        }
        folder.update(
                name,
                receipt -> receipt.assigning(
                        assigned.stream().filter(goes.negate()).toList()));
    }

    private void reset(String key) {
        try {
            if (!isSetByPolicy(key)) {
                config.get().set(key, "null");
            }
            save(key, "null");
        } catch (ClusterException refused) {
            // A key is recorded before it is set, so it may be one that the schema has refused.
            if (isSection(key) || refused.code() != ErrorCode.BAD_REQUEST) {
                throw refused;
            }
        }
    }

    private boolean hasSection(String section) {
        try {
            return !config.get().show(section).isEmpty();
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Such a key goes only into the file, because setting it would override the policy. */
    private boolean isSetByPolicy(String key) {
        return policy.get().entries().values().stream()
                .anyMatch(entry -> Stream.concat(entry.values().keySet().stream(), entry.secrets().keySet().stream())
                        .anyMatch(path -> key.equals(entry.section() + "." + path)));
    }

    private void save(String key, String value) {
        try {
            config.get().save(key, value);
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "cannot save " + key + " to service.json: " + e.getMessage() + "; make that file writable",
                    e);
        }
    }

    /** What the plugin still waits for; empty if it is active. Throws if it has failed. */
    Optional<String> awaited(String name) {
        Deployment deployment =
                deployment(name).orElseThrow(() -> failed("its file is missing from the deploy folder"));
        if (deployment.state() == Deployments.State.FAILED) {
            throw failed(deployment.reason());
        }
        Optional<String> awaited = deployment.state() == Deployments.State.STARTING
                ? Optional.of("it is still starting: " + deployment.reason())
                : Optional.empty();
        for (Components.Row row : componentsOf(name)) {
            String reason = "its " + row.type() + " " + row.implementation() + " is not active: " + row.reason();
            if (row.state() == Components.State.FAILED) {
                throw failed(reason);
            }
            awaited = row.state() == Components.State.WAITING ? Optional.of(reason) : awaited;
        }
        return awaited;
    }

    private static ClusterException failed(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, reason);
    }
}
