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

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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
    private static final JsonFactory JSON = new JsonFactory();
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

    /** It uses Jackson's streaming classes, because an idle peer must not load its mapper. */
    public String toJson() {
        StringWriter json = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(json)) {
            out.writeStartObject();
            write(out, "peer_name", peername);
            write(out, "ipfs_id", Objects.toString(ipfsId, ""));
            write(out, "ipfs_addresses", ipfsAddresses);
            write(out, "problems", withCodes(problems));
            write(out, SINCE, withCodes(since));
            write(out, REACHABILITY, reachability);
            if (!profile.cluster().isEmpty()) {
                write(out, CLUSTER, cut(profile.cluster()));
                write(out, ROLE, profile.role().text());
                write(out, REPINNING, profile.repins() ? ON : "off");
            }
            write(out, AUTHENTICATION, profile.authenticates() ? ON : "");
            write(out, RECEIPTS, profile.issuesReceipts() ? ON : "");
            write(out, SETTINGS, profile.settings());
            write(out, JOBS, profile.jobs());
            write(out, RUN, profile.run());
            write(out, REMOVALS, profile.removals());
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return json.toString();
    }

    private static void write(JsonGenerator out, String key, String text) throws IOException {
        if (!text.isEmpty()) {
            out.writeStringField(key, text);
        }
    }

    private static void write(JsonGenerator out, String key, List<?> items) throws IOException {
        if (!items.isEmpty()) {
            out.writeFieldName(key);
            out.writeArray(items.stream().map(Object::toString).toArray(String[]::new), 0, items.size());
        }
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
        try (JsonParser in = JSON.createParser(json)) {
            return Fields.read(in).toValue();
        } catch (IOException | IllegalArgumentException malformed) {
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

    /** The strings of a JSON object by key. Arrays are flattened, and other values are skipped. */
    private record Fields(Map<String, List<String>> byKey) {
        static Fields read(JsonParser in) throws IOException {
            Map<String, List<String>> byKey = new HashMap<>();
            in.nextToken();
            for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
                List<String> texts = new ArrayList<>();
                do {
                    if (in.nextToken() == JsonToken.VALUE_STRING) {
                        texts.add(in.getText());
                    }
                } while (in.getParsingContext().getNestingDepth() > 1);
                byKey.put(key, texts);
            }
            return new Fields(byKey);
        }

        private List<String> list(String key) {
            return byKey.getOrDefault(key, List.of());
        }

        private String text(String key) {
            return list(key).isEmpty() ? "" : list(key).get(0);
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
