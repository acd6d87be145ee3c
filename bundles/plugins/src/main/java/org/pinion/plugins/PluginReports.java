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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.plugins.PluginStatus;
import org.pinion.plugins.PluginReceipt.Installation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** Tells the state of the plugins, on this peer and on all members. Thread-safe; only {@link #problems} never blocks. */
final class PluginReports implements ProblemSource {
    private static final String FAILED = "failed";

    private final PluginServices services;
    private final PluginInstaller installer;
    private final PluginAgent agent;
    private final BundleContext context;
    private final LastingProblem problem;
    private volatile String failures = "";

    private record Condition(String state, String reason) {}

    PluginReports(
            PluginServices services,
            PluginInstaller installer,
            PluginAgent agent,
            BundleContext context,
            Executors executors) {
        this.services = services;
        this.installer = installer;
        this.agent = agent;
        this.context = context;
        problem = new LastingProblem("plugin-not-installed", Duration.ZERO, executors);
    }

    List<PluginStatus> ofCluster() {
        List<MemberState> members = services.participation().members();
        List<PeerId> online = members.stream()
                .filter(MemberState::online)
                .map(MemberState::peer)
                .toList();
        Map<PeerId, PeerOutcome<PluginProtocol.Report>> outcomes = new HashMap<>();
        services.queries()
                .askAll(online, PluginProtocol.REPORT, Query.EMPTY)
                .forEach(one -> outcomes.put(one.peer(), one));
        List<String> names = services.store().names().stream()
                .filter(name -> isWanted(services.store().history(name)))
                .toList();
        List<PluginStatus> all = new ArrayList<>();
        for (MemberState member : members) {
            PeerOutcome<PluginProtocol.Report> outcome = outcomes.get(member.peer());
            List<PluginStatus> reported = outcome == null
                    ? List.of()
                    : outcome.response().map(PluginProtocol.Report::plugins).orElse(List.of());
            all.addAll(reported);
            Condition absent = unreported(outcome);
            names.stream()
                    .filter(name ->
                            reported.stream().noneMatch(one -> one.name().equals(name)))
                    .forEach(name -> all.add(new PluginStatus(
                            name, member.peer(), member.name(), "", null, absent.state, absent.reason, List.of())));
        }
        all.sort(Comparator.comparing(PluginStatus::name));
        return all;
    }

    /** Whether any member reports that a plugin has failed. */
    boolean hasFailed(String name) {
        return ofCluster().stream()
                .anyMatch(one -> one.name().equals(name) && one.state().equals(FAILED));
    }

    private static Condition unreported(@Nullable PeerOutcome<?> outcome) {
        if (outcome == null) {
            return new Condition("unknown", "it is offline");
        }
        return switch (outcome.kind()) {
            case ANSWERED -> new Condition("pending", "it has not received the plugin's record");
            case UNSUPPORTED -> new Condition("excluded", RolloutJob.NO_FEATURE);
            case UNREACHABLE, FAILED -> new Condition("unknown", outcome.error());
        };
    }

    private static boolean isWanted(PluginHistory history) {
        return history.unfinished().isPresent()
                || history.current().map(PluginRevision::release).isPresent();
    }

    /** Answers {@link PluginProtocol#REPORT}. */
    PluginProtocol.Report ofThisPeer() {
        Set<String> names = new TreeSet<>(services.store().names());
        names.addAll(services.folder().names());
        MemberState self = services.participation().self();
        List<PluginStatus> all = new ArrayList<>();
        for (String name : names) {
            PluginHistory history = services.store().history(name);
            PluginReceipt receipt = services.folder().receipt(name);
            Installation installed = receipt.installed();
            if (installed != null || receipt.isDirty() || isWanted(history)) {
                Condition condition = condition(name, history, receipt);
                all.add(new PluginStatus(
                        name,
                        self.peer(),
                        self.name(),
                        installed == null ? "" : installed.release().version(),
                        installed == null ? null : installed.release().cid(),
                        condition.state,
                        condition.reason,
                        bundles(name)));
            }
        }
        return new PluginProtocol.Report(all);
    }

    private List<String> bundles(String name) {
        return installer.deployment(name).stream()
                .flatMap(one -> one.bundleIds().stream())
                .map(id -> context.getBundle(id))
                .filter(Objects::nonNull)
                .map(bundle -> bundle.getSymbolicName() + " " + bundle.getVersion())
                .toList();
    }

    private Condition condition(String name, PluginHistory history, PluginReceipt receipt) {
        Installation installed = receipt.installed();
        Optional<PluginRevision> wanted = history.unfinished()
                .filter(one -> one.is(Rollout.Phase.ROLLING))
                .or(history::current);
        boolean isSelected = wanted.map(PluginRevision::release)
                .map(services.participation()::isSelected)
                .orElse(true);
        Optional<String> refusal = services.participation().refusal();
        if (refusal.isPresent() || (!isSelected && installed == null)) {
            return new Condition("excluded", refusal.orElse(PluginAgent.NOT_SELECTED));
        }
        if (receipt.isDirty()
                || wanted.filter(one -> receipt.hasFailed(one.id())).isPresent()) {
            return new Condition(receipt.failure().isEmpty() ? "installing" : FAILED, receipt.failure());
        }
        if (installed == null
                || !isSelected
                || wanted.filter(one -> !one.id().equals(installed.revision())).isPresent()) {
            return new Condition("pending", agent.deferral(name));
        }
        try {
            return installer
                    .awaited(name)
                    .map(reason -> new Condition("pending", reason))
                    .orElse(new Condition(
                            "active", wanted.isEmpty() ? "the cluster has no record of it; add or remove it" : ""));
        } catch (ClusterException e) {
            return new Condition(FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Looks for the current revisions that have failed here. The supervision reports a plugin that fails while it runs. */
    void updateProblem() {
        List<String> found = new ArrayList<>();
        for (String name : services.folder().names()) {
            PluginReceipt receipt = services.folder().receipt(name);
            services.store()
                    .history(name)
                    .current()
                    .filter(one -> receipt.hasFailed(one.id()))
                    .ifPresent(one -> found.add(one.label() + ": " + receipt.failure()));
        }
        failures = String.join(". ", found);
    }

    @Override
    public List<Problem> problems() {
        String text = failures;
        return problem.look(
                text.isEmpty()
                        ? null
                        : "this peer could not apply " + text
                                + "; mend the cause, and repeat that \"plugins add\" or \"plugins rm\"");
    }
}
