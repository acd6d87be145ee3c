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
package org.pinion.maintenance.placement;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.placement.PlacementExplanation;
import org.pinion.json.model.placement.PlacementExplanation.PeerExplanation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Says for each peer why it has or would get a copy of a pin, or why not. Any thread; may block. */
final class Explainer {
    private static final int MAX_PEERS = 1000;
    private static final Duration PREVIEW_TIMEOUT = Duration.ofSeconds(10);

    private final MaintenanceParts parts;
    private final RuleEngine engine;
    private final PeerTags directory;

    Explainer(MaintenanceParts parts, RuleEngine engine, PeerTags directory) {
        this.parts = parts;
        this.engine = engine;
        this.directory = directory;
    }

    /** Explains the stored pin, or a new one if there is none or options are given. */
    PlacementExplanation explain(Cid cid, PinOptions options) {
        Pin stored = parts.of(Pinset.class).get().get(cid).orElse(null);
        if (stored != null && options.equals(PinOptions.NONE)) {
            String headline = stored.type() == PinType.META
                    ? " is sharded content. Each shard is a pin with its own allocations; explain the CID of a shard."
                    : " is pinned. The reasons are those of now; the ones at the time of pinning are not recorded.";
            return new Report(stored, true).json(cid + headline, "");
        }
        Pin pin = Pin.of(
                cid,
                engine.validate(parts.of(ClusterConfig.class).get().settings().withDefaults(options)));
        String intro = cid + (stored == null ? " is not pinned." : " is pinned, which is ignored here.");
        try {
            List<PeerId> chosen =
                    Waits.await(parts.of(Pinset.class).get().allocateBlocks(pin), PREVIEW_TIMEOUT, "explaining " + cid);
            return new Report(pin.withAllocations(chosen), false)
                    .json(intro + " A new pin would be allocated as follows.", "");
        } catch (ClusterException failure) {
            if (failure.code() != ErrorCode.NOT_ENOUGH_PEERS) {
                throw failure;
            }
            return new Report(pin, false)
                    .json(
                            intro + " A new pin would be refused, because too few peers can take a copy.",
                            String.valueOf(failure.getMessage()));
        }
    }

    /** One explanation. */
    private final class Report {
        private final Pin pin;
        private final boolean stored;
        private final PlacementView view = parts.of(Placement.class).get().view();
        private final PlacementConstraint constraint;
        private final long bytes;
        private final List<PeerId> nextInLine;

        Report(Pin pin, boolean stored) {
            this.pin = pin;
            this.stored = stored;
            constraint = engine.snapshot().apply(pin);
            bytes = stored ? parts.size(pin.cid()) : 0;
            nextInLine = view.choose(pin, pin.allocations(), Set.of(), MAX_PEERS, bytes);
        }

        PlacementExplanation json(String headline, String refusal) {
            Rules rules = constraint instanceof RuleConstraint own ? own.rules() : new Rules(List.of(), List.of(), "");
            String violation = stored
                    ? new PinInspector(view, engine)
                            .violation(pin)
                            .map(found -> found.describe(directory))
                            .orElse("")
                    : "";
            List<PeerExplanation> peers = peers().stream().map(this::row).toList();
            StringJoiner message = new StringJoiner("\n").add(headline);
            message.add("Copies: "
                    + (pin.isEverywhere()
                            ? "everywhere"
                            : pin.options().replicationMin() + " to "
                                    + pin.options().replicationMax())
                    + ". Rules: " + rules + ".");
            if (!violation.isEmpty()) {
                message.add("The pin breaks its rules: " + violation + ".");
            }
            for (PeerExplanation peer : peers) {
                message.add((peer.chosen() ? "  + " : "  - ") + peer.name() + " " + peer.reason()
                        + (peer.metrics().isEmpty() ? "" : " " + peer.metrics()));
            }
            return new PlacementExplanation(
                    pin.cid(),
                    stored,
                    pin.options().replicationMin(),
                    pin.options().replicationMax(),
                    rules.json(),
                    violation,
                    refusal,
                    peers,
                    message.toString());
        }

        private List<PeerId> peers() {
            Set<PeerId> all = new LinkedHashSet<>(pin.allocations());
            all.addAll(nextInLine);
            all.addAll(view.candidates());
            all.addAll(parts.names.get().members());
            return pin.type() == PinType.META
                    ? List.of()
                    : all.stream().limit(MAX_PEERS).toList();
        }

        private PeerExplanation row(PeerId peer) {
            Map<String, String> metrics = new LinkedHashMap<>();
            if (!pin.isEverywhere()) {
                for (String name : parts.of(Allocator.class).get().metrics()) {
                    parts.of(Monitor.class)
                            .get()
                            .latest(name, peer)
                            .ifPresent(metric -> metrics.put(name, metric.value()));
                }
            }
            return new PeerExplanation(
                    peer,
                    directory.name(peer),
                    !pin.isRemote(peer),
                    reason(peer),
                    constraint.verdict(peer).group(),
                    metrics);
        }

        private String reason(PeerId peer) {
            if (pin.isEverywhere()) {
                return "is allocated, as every peer is";
            }
            PlacementConstraint.Verdict verdict = constraint.verdict(peer);
            String byRule = verdict.refusal();
            String obstacle = byRule != null && verdict.violated()
                    ? byRule
                    : view.refusal(peer, bytes).orElse(byRule == null ? "" : byRule);
            int place = pin.allocations().indexOf(peer);
            if (place >= 0) {
                return (stored ? "is allocated" : "is choice " + (place + 1))
                        + (verdict.group().isEmpty() ? "" : ", for " + verdict.group())
                        + (obstacle.isEmpty() ? "" : ", but " + obstacle);
            }
            if (!obstacle.isEmpty()) {
                return obstacle;
            }
            if (pin.allocations().isEmpty()) {
                return "is eligible";
            }
            boolean covered = !verdict.group().isEmpty()
                    && pin.allocations().stream()
                            .anyMatch(
                                    holder -> constraint.verdict(holder).group().equals(verdict.group()));
            return "is eligible and number " + (nextInLine.indexOf(peer) + 1) + " in line for another copy"
                    + (covered ? "; " + verdict.group() + " has a copy already" : "");
        }
    }
}
