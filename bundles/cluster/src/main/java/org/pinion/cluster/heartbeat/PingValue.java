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
package org.pinion.cluster.heartbeat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.IpfsId;
import org.pinion.spi.health.Problem;

/**
 * The value of a ping: a small JSON object in which a peer describes itself. Empty keys are omitted.
 *
 * @param peername the peer's configured name
 * @param ipfsId the id of its IPFS node; null if unknown
 * @param ipfsAddresses the addresses of that node
 * @param problems the texts of its problems by code; the reference ignores them
 * @param since when the problems began, by code, as far as the peer reports it
 * @param profile its cluster and role; the reference ignores it
 * @spec bundles/monitor/pubsubmon/README.md "Metrics over pubsub"
 */
public record PingValue(
        String peername,
        @Nullable PeerId ipfsId,
        List<Multiaddr> ipfsAddresses,
        SortedMap<String, String> problems,
        Map<String, Instant> since,
        String reachability,
        MemberProfile profile) {
    /** The key of the problems, with its quotes, for a search in the unparsed value. */
    public static final String PROBLEMS = "\"problems\"";

    private static final int MAX_PROBLEMS = 16;
    private static final int MAX_PROBLEM_CHARS = 512;
    private static final String SINCE = "problems_since";
    private static final String PROBLEM_TEXT = ": ";

    private static final String REACHABILITY = "reachability";
    private static final String CLUSTER = "cluster";
    private static final String ROLE = "role";
    private static final String REPINNING = "repinning";
    private static final String AUTHENTICATION = "authentication";
    private static final String RECEIPTS = "receipts";
    private static final String JOBS = "jobs";
    private static final String RUN = "run";
    private static final String REMOVALS = "removals";
    private static final String SETTINGS = "settings";
    private static final String ON = "on";

    private static final int MAX_CACHED_VALUES = 256;
    private static final int MAX_CACHED_CHARS = 4096;

    /** A peer's value rarely changes, and a dozen checks and jobs read those of all peers after each ping. */
    private static final Map<String, PingValue> PARSED =
            Collections.synchronizedMap(new BoundedMap<>(MAX_CACHED_VALUES, true));

    /** The value of a peer that has announced nothing. */
    public static final PingValue UNKNOWN = new PingValue("", null, List.of(), new TreeMap<>(), Map.of(), "");

    public PingValue {
        ipfsAddresses = List.copyOf(ipfsAddresses);
        problems = Collections.unmodifiableSortedMap(new TreeMap<>(problems));
        since = Map.copyOf(since);
    }

    /** The value of a peer that announces no profile. */
    public PingValue(
            String peername,
            @Nullable PeerId ipfsId,
            List<Multiaddr> ipfsAddresses,
            SortedMap<String, String> problems,
            Map<String, Instant> since,
            String reachability) {
        this(peername, ipfsId, ipfsAddresses, problems, since, reachability, MemberProfile.UNKNOWN);
    }

    public static PingValue of(String peername, IpfsId node, SortedMap<String, Problem> problems) {
        SortedMap<String, String> texts = new TreeMap<>();
        Map<String, Instant> since = new HashMap<>();
        problems.values().stream().limit(MAX_PROBLEMS).forEach(problem -> {
            texts.put(problem.code(), cut(problem.text()));
            since.put(problem.code(), problem.since().truncatedTo(ChronoUnit.SECONDS));
        });
        return new PingValue(peername, node.id(), node.withReachableAddresses().addresses(), texts, since, "");
    }

    /** Returns a copy with this reachability. */
    public PingValue withReachability(String now) {
        return new PingValue(peername, ipfsId, ipfsAddresses, problems, since, cut(now), profile);
    }

    public PingValue withProfile(MemberProfile now) {
        return new PingValue(peername, ipfsId, ipfsAddresses, problems, since, reachability, now);
    }

    /** Whether this value announces a cluster, whose name a ping may have truncated. */
    public boolean namesCluster(String cluster) {
        return profile.cluster().equals(cut(cluster));
    }

    public String toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("peer_name", peername);
        json.put("ipfs_id", Objects.toString(ipfsId, ""));
        json.put("ipfs_addresses", ipfsAddresses);
        json.put("problems", withCodes(problems));
        json.put(SINCE, withCodes(since));
        json.put(REACHABILITY, reachability);
        if (!profile.cluster().isEmpty()) {
            json.put(CLUSTER, cut(profile.cluster()));
            json.put(ROLE, profile.role().text());
            json.put(REPINNING, profile.repins() ? ON : "off");
        }
        json.put(AUTHENTICATION, profile.authenticates() ? ON : "");
        json.put(RECEIPTS, profile.issuesReceipts() ? ON : "");
        json.put(SETTINGS, profile.settings());
        json.put(JOBS, profile.jobs());
        json.put(RUN, profile.run());
        json.put(REMOVALS, profile.removals());
        json.values().removeAll(List.of("", List.of()));
        return PlainJson.text(json, "");
    }

    private static List<String> withCodes(Map<String, ?> byCode) {
        return byCode.entrySet().stream()
                .map(problem -> problem.getKey() + PROBLEM_TEXT + problem.getValue())
                .toList();
    }

    /** Parses a value. Returns {@link #UNKNOWN} if it is malformed, or empty like that of a locally recorded ping. */
    public static PingValue parse(String json) {
        PingValue value = PARSED.get(json);
        if (value == null) {
            value = parseUncached(json);
            if (json.length() <= MAX_CACHED_CHARS) {
                PARSED.put(json, value);
            }
        }
        return value;
    }

    private static PingValue parseUncached(String json) {
        try {
            return new Fields(PlainJson.readObject(json.getBytes(StandardCharsets.UTF_8))).toValue();
        } catch (IllegalArgumentException malformed) {
            return UNKNOWN;
        }
    }

    private static String cut(String text) {
        return text.length() <= MAX_PROBLEM_CHARS ? text : text.substring(0, MAX_PROBLEM_CHARS) + "\u2026";
    }

    /** Parses a problem of the form {@code code: text}, and ignores any other form. */
    private static void problem(String sent, Map<String, String> problems) {
        int end = sent.indexOf(PROBLEM_TEXT);
        if (end > 0 && problems.size() < MAX_PROBLEMS && Problem.isCode(sent.substring(0, end))) {
            problems.put(sent.substring(0, end), cut(sent.substring(end + PROBLEM_TEXT.length())));
        }
    }

    /** Parses the start of a problem, of the form {@code code: time}. */
    private static void began(String sent, Map<String, Instant> since) {
        int end = sent.indexOf(PROBLEM_TEXT);
        if (end > 0 && since.size() < MAX_PROBLEMS) {
            try {
                since.put(sent.substring(0, end), Instant.parse(sent.substring(end + PROBLEM_TEXT.length())));
            } catch (DateTimeParseException e) {
                // The problem then counts from the time when this peer learned of it.
            }
        }
    }

    /** The fields of a ping. One of another type counts as missing. */
    private record Fields(Map<String, ?> byKey) {
        private List<String> list(String key) {
            return byKey.get(key) instanceof List<?> items
                    ? items.stream().map(String::valueOf).toList()
                    : List.of();
        }

        private String text(String key) {
            return byKey.get(key) instanceof String text ? text : "";
        }

        PingValue toValue() {
            SortedMap<String, String> problems = new TreeMap<>();
            list("problems").forEach(sent -> problem(sent, problems));
            Map<String, Instant> since = new HashMap<>();
            list(SINCE).forEach(sent -> began(sent, since));
            return new PingValue(
                    text("peer_name"),
                    text("ipfs_id").isEmpty() ? null : PeerId.parse(text("ipfs_id")),
                    list("ipfs_addresses").stream().map(Multiaddr::parse).toList(),
                    problems,
                    since,
                    cut(text(REACHABILITY)),
                    new MemberProfile(
                            cut(text(CLUSTER)),
                            MemberProfile.Role.of(text(ROLE)),
                            text(REPINNING).equals(ON),
                            text(AUTHENTICATION).equals(ON),
                            list(JOBS),
                            cut(text(SETTINGS)),
                            cut(text(RUN)),
                            cut(text(REMOVALS)),
                            text(RECEIPTS).equals(ON)));
        }
    }
}
