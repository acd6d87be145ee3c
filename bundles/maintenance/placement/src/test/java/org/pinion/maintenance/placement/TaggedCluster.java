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

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.ScannedPinIndexes;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Peers p1 (eu, ssd), p2 (eu, hdd), p3 (us, ssd), p4 without a region, and p5, which has reported no tags. */
final class TaggedCluster implements Monitor, PeerNames, PinState, PlacementView {
    final ManualExecutors executors = new ManualExecutors();
    final TestServices services = new TestServices();
    final MaintenanceParts parts = new MaintenanceParts(peer(1), executors, new Parts(services.context()));
    final PeerTags directory = new PeerTags(parts);
    final RuleEngine engine = new RuleEngine(directory);
    final NavigableMap<Cid, Pin> pins = new TreeMap<>();
    final Set<PeerId> draining = new HashSet<>();
    private final Map<String, Map<PeerId, Metric>> metrics = new TreeMap<>();
    int scans;

    TaggedCluster() {
        services.put(Monitor.class, this);
        services.put(PeerNames.class, this);
        services.put(PinState.class, this);
        services.put(PinGroups.class, new ScannedPinIndexes(pins) {
            @Override
            public Cursor<PinGroups.Group> groups(PinGroups.@Nullable Key after) {
                scans++;
                return super.groups(after);
            }
        });
        services.put(Placement.class, () -> this);
        tag(1, "region=eu", "disk=ssd");
        tag(2, "region=eu", "disk=hdd");
        tag(3, "region=us", "disk=ssd");
        tag(4, "disk=ssd");
    }

    static PeerId peer(int number) {
        return PeerId.ofBytes(Multihash.sha256(new byte[] {(byte) number}).bytes());
    }

    /** A pin with rules such as {@code spread region; require disk=ssd}. */
    static Pin pin(int number, String rules, int... holders) {
        Map<String, String> metadata = new TreeMap<>();
        for (String rule : rules.isEmpty() ? List.<String>of() : List.of(rules.split("; ", -1))) {
            String[] words = rule.split(" ", 2);
            metadata.put(PlacementRules.METADATA_PREFIX + words[0], words[1]);
        }
        int copies = Math.max(1, holders.length);
        Cid cid = Cid.v1(Cid.RAW, Multihash.identity(new byte[] {(byte) number}));
        return Pin.of(
                        cid,
                        PinOptions.builder()
                                .replication(copies, copies)
                                .metadata(metadata)
                                .build())
                .withAllocations(
                        IntStream.of(holders).mapToObj(TaggedCluster::peer).toList());
    }

    void tag(int number, String... tags) {
        long expiry = Metric.unixNanos(executors.clock().instant().plusSeconds(30));
        for (String tag : tags) {
            String[] words = tag.split("=", 2);
            log(new Metric("tag:" + words[0], peer(number), words[1], expiry, true, 0, true, 0));
        }
    }

    void defaults(String require, String exclude, String spread) {
        engine.configure(SectionValues.of(Map.of("require", require, "exclude", exclude, "spread", spread)));
    }

    @Override
    public CompletionStage<Void> publish(Metric metric) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void log(Metric metric) {
        metrics.computeIfAbsent(metric.name(), name -> new HashMap<>()).put(metric.peer(), metric);
    }

    @Override
    public List<Metric> latest(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Metric> latest(String name, PeerId peer) {
        return Optional.ofNullable(metrics.getOrDefault(name, Map.of()).get(peer));
    }

    @Override
    public List<String> names() {
        return List.copyOf(metrics.keySet());
    }

    @Override
    public List<PeerId> members() {
        return IntStream.rangeClosed(1, 5).mapToObj(TaggedCluster::peer).toList();
    }

    @Override
    public List<Member> live() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isAlive(PeerId peer) {
        return true;
    }

    @Override
    public String name(PeerId peer) {
        return "p" + (members().indexOf(peer) + 1);
    }

    @Override
    public PeerId resolve(String idOrName) {
        return members().stream()
                .filter(peer -> name(peer).equals(idOrName) || peer.toString().equals(idOrName))
                .findFirst()
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, "no member is named " + idOrName));
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return Optional.ofNullable(pins.get(cid));
    }

    @Override
    public boolean contains(Cid cid) {
        return pins.containsKey(cid);
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        throw new AssertionError("the whole pin set is read");
    }

    @Override
    public long size() {
        return pins.size();
    }

    @Override
    public List<PeerId> candidates() {
        return members();
    }

    @Override
    public Optional<String> refusal(PeerId peer, long bytes) {
        return draining.contains(peer) ? Optional.of("is draining") : Optional.empty();
    }

    @Override
    public boolean permits(Pin pin, PeerId peer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean permitsMove(Pin pin, PeerId source, PeerId target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes) {
        return members().stream()
                .filter(peer -> !holders.contains(peer) && !draining.contains(peer))
                .limit(count)
                .toList();
    }
}
