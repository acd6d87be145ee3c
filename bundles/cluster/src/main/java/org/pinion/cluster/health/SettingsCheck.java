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
package org.pinion.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;

/**
 * Finds the members whose settings differ from those of most others. Pings carry a digest of the settings, so members that agree are
 * never asked. {@link #check} and the fields belong to the lane.
 */
final class SettingsCheck {
    private static final Duration RECHECK = Duration.ofMinutes(1);
    private static final int MAX_VALUE_CHARS = 60;

    private final LocalPeer local;
    private final Lane lane;
    private final Runnable pingNow;
    private final Part<PolicySettings> settings;
    private final Part<Peers> peers;
    private final Part<PeerNames> names;
    private final PeerDirectory directory;
    private final Map<PeerId, Comparison> comparisons = new HashMap<>();
    private String ownDigest = "";

    /** What is known about a member while it announces one digest. */
    private static final class Comparison {
        private final String digest;
        private long dueNanos;
        private @Nullable List<SettingDifference> differences;

        private Comparison(String digest, long dueNanos) {
            this.digest = digest;
            this.dueNanos = dueNanos;
        }
    }

    SettingsCheck(LocalPeer local, Lane lane, Runnable pingNow) {
        this.local = local;
        this.lane = lane;
        this.pingNow = pingNow;
        settings = local.part(PolicySettings.class);
        peers = local.part(Peers.class);
        names = local.part(PeerNames.class);
        directory = new PeerDirectory(local);
    }

    /** Starts the comparisons that are due, and returns the text for each member that is known to differ. */
    Map<PeerId, String> check() {
        PolicySettings own = settings.now();
        PeerNames known = names.now();
        if (own == null || known == null) {
            return Map.of();
        }
        String digest = MemberProfile.digest(own);
        if (!digest.equals(ownDigest)) {
            ownDigest = digest;
            comparisons.clear();
            pingNow.run();
        }
        List<PeerId> members = known.live().stream()
                .filter(PeerNames.Member::writes)
                .map(PeerNames.Member::peer)
                .toList();
        comparisons.keySet().retainAll(members);
        if (!members.contains(local.id())) {
            return Map.of();
        }
        Map<PeerId, Map<String, String>> values = new TreeMap<>();
        for (PeerId member : members) {
            PingValue ping = directory.lastPing(member);
            // A peer of IPFS Cluster cannot be asked, and one that deviates from the policy says so itself.
            if (ping.profile().role() == MemberProfile.Role.WRITER
                    && !ping.problems().containsKey(ClusterPolicy.NOT_APPLIED)) {
                valuesOf(member, ping.profile().settings(), own.compared())
                        .ifPresent(found -> values.put(member, found));
            }
        }
        return comparisons.isEmpty() ? Map.of() : outliers(values, known);
    }

    private Optional<Map<String, String>> valuesOf(PeerId member, String digest, Map<String, String> own) {
        if (member.equals(local.id()) || digest.equals(ownDigest)) {
            comparisons.remove(member);
            return Optional.of(own);
        }
        long now = local.executors().nanoTime();
        Comparison comparison = comparisons.get(member);
        if (comparison == null || !comparison.digest.equals(digest)) {
            // A change of the policy has until the next round to reach both peers.
            comparisons.put(member, new Comparison(digest, now));
            return Optional.empty();
        }
        if (now - comparison.dueNanos >= 0) {
            comparison.dueNanos = now + RECHECK.toNanos();
            peers.call(service -> service.compareSettings(member))
                    .thenAccept(found -> lane.executeAlways(() -> comparison.differences = found));
        }
        return Optional.ofNullable(comparison.differences).map(differences -> {
            Map<String, String> theirs = new TreeMap<>(own);
            // A peer that does not report a key says nothing about it.
            differences.forEach(one -> theirs.computeIfPresent(
                    one.key(), (key, ours) -> one.there().isEmpty() ? null : one.there()));
            return theirs;
        });
    }

    /** The reference is the largest group of those that report the most keys. The lowest ID breaks a tie, so all peers name the same members. */
    private static Map<PeerId, String> outliers(Map<PeerId, Map<String, String>> values, PeerNames names) {
        Map<Map<String, String>, List<PeerId>> groups = new LinkedHashMap<>();
        values.forEach((member, theirs) ->
                groups.computeIfAbsent(theirs, same -> new ArrayList<>()).add(member));
        Map<PeerId, String> texts = new TreeMap<>();
        groups.entrySet().stream()
                .max(Comparator.<Map.Entry<Map<String, String>, List<PeerId>>>comparingInt(
                                group -> group.getKey().size())
                        .thenComparingInt(group -> group.getValue().size()))
                .ifPresent(usual -> values.forEach((member, theirs) -> describe(
                                theirs,
                                usual.getKey(),
                                names.name(usual.getValue().get(0)))
                        .ifPresent(text -> texts.put(member, text))));
        return texts;
    }

    private static Optional<String> describe(Map<String, String> theirs, Map<String, String> usual, String reference) {
        List<String> keys = theirs.keySet().stream()
                .filter(key -> usual.containsKey(key) && !Objects.equals(usual.get(key), theirs.get(key)))
                .toList();
        return keys.stream()
                .findFirst()
                .map(key -> key + " is " + shown(theirs.get(key)) + " on this peer and " + shown(usual.get(key))
                        + " on " + reference
                        + (keys.size() > 1 ? ", and \"config diff\" lists " + (keys.size() - 1) + " more" : "")
                        + "; set it for all peers with \"config set\"");
    }

    private static String shown(@Nullable String value) {
        return value != null && value.length() > MAX_VALUE_CHARS
                ? value.substring(0, MAX_VALUE_CHARS) + "…"
                : String.valueOf(value);
    }
}
