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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.plugins.RolloutProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** Swaps a component on one member after the other, and swaps it back on all of them if one fails. Thread-safe; methods block. */
final class RollingSwap {
    static final List<String> TYPES = List.of("pintracker", "monitor", "allocator", "ipfsconnector", "consensus");
    static final Query<Swap, Swapped> SWAP =
            new Query<>("components.swap", Swap.class, Swapped.class, Duration.ofMinutes(3));

    private final PluginServices services;
    private final Part<Components> components;
    private final Part<LiveConfig> config;
    private final Part<ConsensusSwap> consensus;
    private final AtomicBoolean busy = new AtomicBoolean();

    record Swap(String type, String implementation, boolean save, String user) {}

    record Swapped(String previous) {}

    RollingSwap(PluginServices services, Parts parts) {
        this.services = services;
        components = parts.of(Components.class);
        config = parts.of(LiveConfig.class);
        consensus = parts.of(ConsensusSwap.class);
    }

    static boolean isInUse(Components.Row row) {
        return row.state() == Components.State.ACTIVE || row.state() == Components.State.READY;
    }

    /** Returns a line for each member. It runs to its end even if the client leaves. */
    List<RolloutProgress> run(Caller caller, Swap swap) {
        services.participation().authorize(caller);
        if (!busy.compareAndSet(false, true)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is running another swap; try again");
        }
        try {
            return roll(swap);
        } finally {
            busy.set(false);
        }
    }

    /** The members change their consensus together. That installs no code, so the endpoint's check of the role is enough. */
    Cursor<RolloutProgress> swapConsensus(String target, boolean dryRun) {
        return consensus
                .get()
                .begin(target, dryRun ? ConsensusSwap.Mode.DRY_RUN : ConsensusSwap.Mode.CLUSTER)
                .map(progress -> new RolloutProgress(progress.message(), progress.done()));
    }

    private List<RolloutProgress> roll(Swap swap) {
        List<RolloutProgress> lines = new ArrayList<>();
        Map<MemberState, String> previous = new LinkedHashMap<>();
        List<MemberState> members = services.participation().members();
        for (MemberState member : members) {
            PeerOutcome<Swapped> outcome = member.online() ? services.queries().ask(member.peer(), SWAP, swap) : null;
            String result;
            if (outcome == null || outcome.kind() == PeerOutcome.Kind.UNSUPPORTED) {
                result = "left out, because "
                        + (outcome == null
                                ? "it is offline; repeat the command when it is back"
                                : RolloutJob.NO_FEATURE);
            } else if (outcome.isUnknown()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "the swap has failed on " + member.name() + ": " + outcome.error() + swapBack(swap, previous));
            } else {
                String before = outcome.orThrow().previous;
                previous.put(member, before);
                result = swap.implementation
                        + (before.equals(swap.implementation) ? " was in use already" : " replaced " + before);
            }
            lines.add(new RolloutProgress(member.name() + ": " + result, false));
        }
        lines.add(new RolloutProgress(
                previous.size() + " of " + members.size() + " members use the " + swap.type + " " + swap.implementation
                        + (swap.save ? "" : "; without --save, a swap lasts until the next start"),
                true));
        return lines;
    }

    private String swapBack(Swap swap, Map<MemberState, String> previous) {
        StringBuilder report = new StringBuilder();
        previous.forEach((member, implementation) -> {
            String error = services.queries()
                    .ask(member.peer(), SWAP, new Swap(swap.type, implementation, swap.save, swap.user))
                    .error();
            report.append(". ")
                    .append(member.name())
                    .append(
                            error.isEmpty()
                                    ? " is back at " + implementation
                                    : " could not go back to " + implementation + ": " + error);
        });
        return report.toString();
    }

    /** Answers {@link #SWAP}. */
    Swapped swapHere(PeerId sender, Swap swap) {
        services.participation().authorize(sender);
        String previous = components.get().list().stream()
                .filter(row -> row.type().equals(swap.type) && isInUse(row))
                .map(Components.Row::implementation)
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.BAD_REQUEST, "no " + swap.type + " is active; see cluster:components in its shell"));
        String target = swap.type + "=" + swap.implementation;
        boolean isSwapped = false;
        try {
            if (!previous.equals(swap.implementation)) {
                config.get().swap(swap.type, swap.implementation);
                isSwapped = true;
                services.readiness().await(Optional::empty);
            }
            if (swap.save) {
                config.get().save();
            }
        } catch (IOException | ClusterException e) {
            services.audit().record(swap.user, "Swap", target, false, String.valueOf(e.getMessage()));
            if (isSwapped) {
                config.get().swap(swap.type, previous);
            }
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    (e instanceof IOException ? "cannot save service.json: " : "") + e.getMessage(),
                    e);
        }
        services.audit().record(swap.user, "Swap", target, true, "in place of " + previous);
        return new Swapped(previous);
    }
}
