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

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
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
    private static final String CLUSTER_KEY = '"' + CLUSTER + "\":";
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
        StringBuilder out = new StringBuilder("{");
        if (!peername.isEmpty()) {
            text(out.append("\"peer_name\":"), peername);
        }
        if (ipfsId != null) {
            text(comma(out).append("\"ipfs_id\":"), ipfsId.toString());
        }
        if (!ipfsAddresses.isEmpty()) {
            texts(comma(out).append("\"ipfs_addresses\":"), ipfsAddresses.stream());
        }
        if (!problems.isEmpty()) {
            texts(
                    comma(out).append(PROBLEMS).append(':'),
                    problems.entrySet().stream().map(problem -> problem.getKey() + PROBLEM_TEXT + problem.getValue()));
        }
        if (!since.isEmpty()) {
            texts(
                    comma(out).append('"').append(SINCE).append("\":"),
                    since.entrySet().stream().map(problem -> problem.getKey() + PROBLEM_TEXT + problem.getValue()));
        }
        if (!reachability.isEmpty()) {
            text(comma(out).append('"').append(REACHABILITY).append("\":"), reachability);
        }
        if (!profile.cluster().isEmpty()) {
            text(comma(out).append(CLUSTER_KEY), cut(profile.cluster()));
            text(
                    comma(out).append('"').append(ROLE).append("\":"),
                    profile.role().text());
            text(comma(out).append('"').append(REPINNING).append("\":"), profile.repins() ? ON : "off");
        }
        if (profile.authenticates()) {
            text(comma(out).append('"').append(AUTHENTICATION).append("\":"), ON);
        }
        if (profile.issuesReceipts()) {
            text(comma(out).append('"').append(RECEIPTS).append("\":"), ON);
        }
        if (!profile.settings().isEmpty()) {
            text(comma(out).append('"').append(SETTINGS).append("\":"), profile.settings());
        }
        if (profile.jobs() != null) {
            texts(comma(out).append('"').append(JOBS).append("\":"), profile.jobs().stream());
        }
        if (!profile.run().isEmpty()) {
            text(comma(out).append('"').append(RUN).append("\":"), profile.run());
        }
        if (!profile.removals().isEmpty()) {
            text(comma(out).append('"').append(REMOVALS).append("\":"), profile.removals());
        }
        return out.append('}').toString();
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
        if (json.isEmpty()) {
            return UNKNOWN;
        }
        try {
            return new Reader(json).read();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return UNKNOWN;
        }
    }

    private static String cut(String text) {
        return text.length() <= MAX_PROBLEM_CHARS ? text : text.substring(0, MAX_PROBLEM_CHARS) + "\u2026";
    }

    private static void texts(StringBuilder out, Stream<?> all) {
        StringJoiner list = new StringJoiner(",", "[", "]");
        all.forEach(one -> {
            StringBuilder quoted = new StringBuilder();
            text(quoted, one.toString());
            list.add(quoted);
        });
        out.append(list);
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

    private static StringBuilder comma(StringBuilder out) {
        return out.length() > 1 ? out.append(',') : out;
    }

    private static void text(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c == '<' || c == '>' || c == '&' || c == '\u2028' || c == '\u2029') {
                out.append(String.format("\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /** Parses one flat object of strings and arrays of strings. */
    private static final class Reader {
        private final String json;
        private int at;

        Reader(String json) {
            this.json = json;
        }

        PingValue read() {
            String name = "";
            PeerId id = null;
            List<Multiaddr> addresses = new ArrayList<>();
            SortedMap<String, String> problems = new TreeMap<>();
            Map<String, Instant> since = new HashMap<>();
            String reachability = "";
            String cluster = "";
            MemberProfile.Role role = MemberProfile.Role.UNKNOWN;
            boolean repins = false;
            boolean authenticates = false;
            boolean receipts = false;
            List<String> jobs = null;
            String run = "";
            String settings = "";
            String removals = "";
            expect('{');
            while (!accept('}')) {
                String key = text();
                expect(':');
                List<String> values = values();
                switch (key) {
                    case "peer_name" -> name = values.get(0);
                    case "ipfs_id" -> id = values.get(0).isEmpty() ? null : PeerId.parse(values.get(0));
                    case "ipfs_addresses" -> values.forEach(value -> addresses.add(Multiaddr.parse(value)));
                    case "problems" -> values.forEach(value -> problem(value, problems));
                    case SINCE -> values.forEach(value -> began(value, since));
                    case REACHABILITY -> reachability = cut(values.get(0));
                    case CLUSTER -> cluster = cut(values.get(0));
                    case ROLE -> role = MemberProfile.Role.of(values.get(0));
                    case REPINNING -> repins = values.get(0).equals(ON);
                    case RECEIPTS -> receipts = values.get(0).equals(ON);
                    case JOBS -> jobs = values;
                    case RUN -> run = cut(values.get(0));
                    case REMOVALS -> removals = cut(values.get(0));
                    case SETTINGS -> settings = cut(values.get(0));
                    case AUTHENTICATION -> authenticates = values.get(0).equals(ON);
                    default -> {
                        // A later release may add keys.
                    }
                }
                accept(',');
            }
            return new PingValue(
                    name,
                    id,
                    addresses,
                    problems,
                    since,
                    reachability,
                    new MemberProfile(cluster, role, repins, authenticates, jobs, settings, run, removals, receipts));
        }

        private List<String> values() {
            if (!accept('[')) {
                return List.of(text());
            }
            List<String> values = new ArrayList<>();
            while (!accept(']')) {
                values.add(text());
                accept(',');
            }
            return values;
        }

        private String text() {
            expect('"');
            StringBuilder out = new StringBuilder();
            for (char c = json.charAt(at++); c != '"'; c = json.charAt(at++)) {
                out.append(c == '\\' ? escaped() : c);
            }
            return out.toString();
        }

        private char escaped() {
            char c = json.charAt(at++);
            return switch (c) {
                case 'n' -> '\n';
                case 't' -> '\t';
                case 'r' -> '\r';
                case 'b' -> '\b';
                case 'f' -> '\f';
                case 'u' -> {
                    at += 4;
                    yield (char) Integer.parseInt(json.substring(at - 4, at), 16);
                }
                default -> c;
            };
        }

        private void expect(char wanted) {
            if (!accept(wanted)) {
                throw new IllegalArgumentException("no '" + wanted + "' at " + at);
            }
        }

        private boolean accept(char wanted) {
            while (at < json.length() && json.charAt(at) <= ' ') {
                at++;
            }
            if (at < json.length() && json.charAt(at) == wanted) {
                at++;
                return true;
            }
            return false;
        }
    }
}
