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
package org.pinion.client.catalogue.importing;

import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.PinOptions;

/**
 * A service of the IPFS Pinning Service API. That API does not deliver blocks, so each pin gets the service's delegates as
 * its origins, and the cluster's nodes fetch the content over IPFS.
 *
 * @spec https://ipfs.github.io/pinning-services-api-spec/ IPFS Pinning Service API
 */
public final class PinningServiceSource extends ImportSource {
    /** The states of a pin request. */
    public static final List<String> STATES = List.of("queued", "pinning", "pinned", "failed");

    /** The specification's limit. */
    private static final int MAX_ORIGINS = 20;

    private static final int MAX_PAGE_BYTES = 16 << 20;
    private static final int MAX_PAGE_ATTEMPTS = 4;

    private final String address;
    private final List<String> states;
    private final SourceRequests requests;
    private final ImportContext context;

    /**
     * Creates a source that connects when it is used.
     *
     * @param states which of {@link #STATES} to import
     * @throws IllegalArgumentException if the address or the token is malformed
     */
    public PinningServiceSource(SourceAccess access, List<String> states, ImportContext context) {
        this.address = access.address();
        this.states = List.copyOf(states);
        this.requests = new SourceRequests(
                access.withoutSuffix("/pins"), access.token().isEmpty() ? "" : "Bearer " + access.token(), context);
        this.context = context;
    }

    @Override
    void list(Listing listing) throws IOException {
        Set<String> seen = new StatusList(String.join(",", states), listing).reportAll();
        for (String state : states) {
            // Some services apply only one of several statuses, or none.
            if (states.size() > 1 && !seen.contains(state)) {
                StatusList alone = new StatusList(state, listing);
                if (alone.probe(1, null, null).entries().stream()
                        .anyMatch(entry -> status(entry).equals(state))) {
                    alone.reportAll();
                }
                alone.reportUndated();
            }
        }
    }

    private static String status(PagedList.Entry entry) {
        return JsonRows.text(entry.result(), "status");
    }

    /** The pins that the service lists for one value of the parameter {@code status}. */
    private final class StatusList implements PagedList {
        private final String filter;
        private final Listing listing;

        /** Entries without a valid creation time, which can be imported but not paged by. */
        private final Map<String, Object> undated = new LinkedHashMap<>();

        StatusList(String filter, Listing listing) {
            this.filter = filter;
            this.listing = listing;
        }

        /** Returns which of the requested statuses occurred. */
        Set<String> reportAll() throws IOException {
            Set<String> seen = new HashSet<>();
            Optional<String> problem = TimePager.list(this, entry -> {
                if (states.contains(status(entry))) {
                    seen.add(status(entry));
                }
                report(entry.result(), listing);
            });
            if (undated.isEmpty()) {
                problem.ifPresent(this::incomplete);
            }
            undated.values().forEach(result -> seen.add(JsonRows.text(result, "status")));
            reportUndated();
            return seen;
        }

        void reportUndated() {
            undated.values().forEach(result -> report(result, listing));
            undated.values().stream()
                    .findFirst()
                    .ifPresent(result -> incomplete("cannot be paged: the creation time \""
                            + requests.redact(JsonRows.text(result, "created")) + "\" is not RFC 3339"));
            undated.clear();
        }

        private void incomplete(String problem) {
            listing.incomplete(address + " " + problem
                    + ". Export its list of pins in another way, and pin that with: pin add --file");
        }

        @Override
        public Page fetch(int limit, @Nullable Instant before, @Nullable Instant after) throws IOException {
            Object page = request("/pins?limit=" + limit + "&status=" + filter + parameter("before", before)
                    + parameter("after", after));
            List<Entry> entries = new ArrayList<>();
            for (Object result : JsonRows.items(page, "results")) {
                String id = JsonRows.text(result, "requestid") + " " + JsonRows.text(result, "pin.cid");
                try {
                    entries.add(new Entry(
                            id,
                            OffsetDateTime.parse(JsonRows.text(result, "created"))
                                    .toInstant(),
                            result));
                } catch (DateTimeParseException e) {
                    if (undated.size() < MAX_LIMIT) {
                        undated.put(id, result);
                    }
                }
            }
            return new Page(Long.parseLong(JsonRows.text(page, "count")), entries);
        }
    }

    private static String parameter(String name, @Nullable Instant time) {
        return time == null ? "" : "&" + name + "=" + time.toString().replace(":", "%3A");
    }

    private Object request(String target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (JsonRows rows = new JsonRows(requests.send("GET", target), false, MAX_PAGE_BYTES, () -> {})) {
                Object page = rows.next() ? rows.row() : Map.of();
                if (!JsonRows.text(page, "count").matches("[0-9]{1,18}") || rows.next()) {
                    throw new SourceRefusal(
                            200,
                            address + " did not respond with a list of pins; is it the"
                                    + " endpoint of a Pinning Service API?");
                }
                return page;
            } catch (SourceRefusal refusal) {
                if (refusal.status() != 500 || attempt == MAX_PAGE_ATTEMPTS) {
                    throw refusal;
                }
            } catch (IOException e) {
                if (attempt == MAX_PAGE_ATTEMPTS) {
                    throw new IOException("listing the pins of " + address + " failed: " + requests.reason(e), e);
                }
            }
            context.pause(SourceRequests.BACKOFF.after(attempt));
        }
    }

    private static void report(Object result, Listing listing) {
        String text = JsonRows.text(result, "pin.cid");
        String name = JsonRows.text(result, "pin.name");
        Cid cid;
        try {
            cid = Cid.parse(text);
        } catch (IllegalArgumentException e) {
            listing.malformed(text, name, "not a CID: " + e.getMessage());
            return;
        }
        Map<String, String> metadata = new TreeMap<>();
        if (JsonRows.field(result, "pin.meta") instanceof Map<?, ?> meta) {
            meta.forEach((key, value) -> metadata.put(
                    key.toString(), value instanceof String string ? string : JsonRows.json(value, false)));
        }
        List<Multiaddr> origins = Stream.of("delegates", "pin.origins")
                .flatMap(field -> JsonRows.items(result, field).stream())
                .flatMap(origin -> nodeAddress(JsonRows.text(origin)).stream())
                .distinct()
                .limit(MAX_ORIGINS)
                .toList();
        listing.pin(new SourcePin(cid, SourcePin.Kind.RECURSIVE, name, metadata, origins));
    }

    /** Origins are only hints, so one that cannot be dialled must not fail its pin. */
    private static Optional<Multiaddr> nodeAddress(String text) {
        try {
            return Optional.of(Multiaddr.parse(text))
                    .filter(parsed -> parsed.peerId().isPresent());
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    @Override
    void create(SourcePin pin, PinOptions options, TargetCluster cluster) {
        cluster.pin(pin.cid(), options);
    }

    @Override
    void supply(SourcePin pin, TargetCluster.Holders holders, TargetCluster cluster) {
        // The holders fetch the blocks themselves.
    }

    @Override
    List<SourcePin> parts(SourcePin pin) {
        return List.of();
    }

    @Override
    public void close() {
        requests.close();
    }
}
