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
package org.pinion.access.requests;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinIndexes;

/** Reads, searches and sorts one user's pins. Several requests and versions for a CID appear as one pin. Blocks. */
final class OwnPins implements PinFinder, PinIndexes {
    /** A sorted list selects this many pins in each pass over the user's requests. */
    private static final int SORTED_AT_ONCE = 2_000;

    /** Newest first needs no pass over all requests, so a page should not wait for more than it shows. */
    private static final int NEWEST_AT_ONCE = 200;

    private static final int MAX_NAME_CHARS = 256;

    private final UserView.Sources sources;
    private final RequestServices services;
    private final Caller caller;

    OwnPins(UserView.Sources sources, Caller caller) {
        this.sources = sources;
        services = sources.services();
        this.caller = caller;
    }

    static ClusterException notPinned() {
        return new ClusterException(ErrorCode.NOT_FOUND, "pin is not part of the pinset");
    }

    /** The request that stands for all that a user has for a CID; null if there is none. */
    static @Nullable Request shown(List<Request> requests) {
        return requests.stream()
                .max(Comparator.comparing(Request::holdsPin)
                        .thenComparing(request -> request.kind() == Request.Kind.PIN)
                        .thenComparingLong(Request::version))
                .orElse(null);
    }

    @Nullable
    Request request(Cid cid) {
        return shown(claims(cid));
    }

    private List<Request> claims(Cid cid) {
        return Stream.concat(
                        services.records().of(cid, caller.user()).stream(),
                        services.versions().of(cid, caller.user()).stream())
                .toList();
    }

    /** A pin is also found by the names of its versions, and is then shown as that version. Null if none of them is wanted. */
    private @Nullable Request shownIf(List<Request> claims, Predicate<Pin> wanted) {
        Request ofRequests = shown(claims.stream()
                .filter(claim -> claim.kind() != Request.Kind.VERSION)
                .toList());
        return shown(claims.stream()
                .filter(claim -> claim.kind() == Request.Kind.VERSION || claim.equals(ofRequests))
                .filter(claim -> wanted.test(ownForm(claim)))
                .toList());
    }

    /** The claim that a search looks at. */
    private Request searched(List<Request> claims, Predicate<Pin> wanted) {
        return claims.size() == 1 ? claims.get(0) : Objects.requireNonNullElse(shownIf(claims, wanted), shown(claims));
    }

    /** Merges the user's versions into requests that have the same order. A version never compares as equal to a request, so both are returned. */
    private Cursor<Request> withVersions(
            Cursor<Request> requests, Comparator<Request> order, Predicate<Request> inRange) {
        return new SortedMerge<>(order.thenComparing(request -> request.kind() == Request.Kind.VERSION))
                .add(() -> requests)
                .add(() -> Cursor.of(services.versions().of(caller.user()).stream()
                        .filter(inRange)
                        .sorted(order)
                        .toList()));
    }

    Optional<Pin> get(Cid cid) {
        return Optional.ofNullable(request(cid)).map(this::ownForm);
    }

    Pin ownForm(Request request) {
        return request.ownForm(services.pins().stored(request.cid()));
    }

    /** One request for each CID, in the order of the CIDs. */
    Cursor<Request> requests(@Nullable Cid after) {
        return requests(after, any -> true);
    }

    private Cursor<Request> requests(@Nullable Cid after, Predicate<Pin> wanted) {
        services.indexer().refresh();
        Cursor<Request> all = withVersions(
                services.rows().byCid(caller.user(), after),
                Comparator.comparing(Request::cid),
                version -> after == null || version.cid().compareTo(after) > 0);
        return new Cursor<>() {
            private @Nullable Request ahead;
            private boolean started;

            @Override
            public @Nullable Request next() {
                Request request = started ? ahead : all.next();
                started = true;
                List<Request> sameCid = new ArrayList<>();
                for (;
                        request != null
                                && (sameCid.isEmpty()
                                        || request.cid().equals(sameCid.get(0).cid()));
                        request = all.next()) {
                    sameCid.add(request);
                }
                ahead = request;
                return sameCid.isEmpty() ? null : searched(sameCid, wanted);
            }

            @Override
            public void close() {
                all.close();
            }
        };
    }

    @Override
    public Cursor<Pin> expiredBefore(Instant when) {
        return caller.seesAllPins()
                ? sources.indexes().get().expiredBefore(when)
                : find(PinQuery.ALL, null).filter(pin -> pin.isExpired(when));
    }

    @Override
    public Cursor<Pin> named(String name) {
        return find(PinQuery.ALL.withName(name), null);
    }

    @Override
    public Cursor<Pin> find(PinQuery query, @Nullable Cid after) {
        return caller.seesAllPins() ? sources.indexes().get().find(query, after) : matching(query::matches, after);
    }

    private Cursor<Pin> matching(Predicate<Pin> wanted, @Nullable Cid after) {
        return requests(after, wanted).map(this::ownForm).filter(wanted);
    }

    @Override
    public Cursor<Pin> search(PinQuery query, SearchText text, PinOrder order, PinOrder.@Nullable Position after) {
        if (caller.seesAllPins()) {
            return sources.finder().get().search(query, text, order, after);
        }
        SearchText.Matcher matcher = text.matcher();
        Predicate<Pin> wanted = pin -> matcher.matches(pin) && query.matches(pin);
        return order.key() == PinOrder.Key.CID
                ? matching(wanted, after == null ? null : after.cid())
                : new Sorted(wanted, order, after);
    }

    /** Selects each batch with a bounded heap, so that memory does not depend on the number of pins. */
    private final class Sorted implements Cursor<Pin> {
        private final Predicate<Pin> wanted;
        private final PinOrder order;
        private final boolean newestFirst;
        private final Comparator<PinOrder.Position> comparator;
        private final NavigableMap<PinOrder.Position, Pin> batch;
        private PinOrder.@Nullable Position last;
        private boolean more = true;

        Sorted(Predicate<Pin> wanted, PinOrder order, PinOrder.@Nullable Position after) {
            this.wanted = wanted;
            this.order = order;
            newestFirst = order.equals(PinOrder.NEWEST_FIRST);
            Comparator<PinOrder.Position> byValue = order.key() == PinOrder.Key.NAME
                    ? Comparator.comparing(PinOrder.Position::name)
                    : Comparator.comparingLong(PinOrder.Position::number);
            comparator = (order.reverse() ? byValue.reversed() : byValue).thenComparing(PinOrder.Position::cid);
            batch = new TreeMap<>(comparator);
            last = after == null ? null : new PinOrder.Position(after.cid(), after.number(), folded(after.name()));
        }

        @Override
        public @Nullable Pin next() {
            if (batch.isEmpty() && more) {
                select();
            }
            Map.Entry<PinOrder.Position, Pin> first = batch.pollFirstEntry();
            if (first == null) {
                return null;
            }
            last = first.getKey();
            return first.getValue();
        }

        private void select() {
            int limit = newestFirst ? NEWEST_AT_ONCE : SORTED_AT_ONCE;
            PinOrder.Position from = last;
            try (Cursor<Request> all = newestFirst ? newest(from) : requests(null, wanted)) {
                for (Request request = all.next(); request != null; request = all.next()) {
                    PinOrder.Position position = position(request);
                    boolean isBehindBatch = batch.size() == limit && comparator.compare(position, batch.lastKey()) > 0;
                    if (isBehindBatch
                            && newestFirst
                            && position.number() < batch.lastKey().number()) {
                        break;
                    }
                    if (!isBehindBatch && (from == null || comparator.compare(position, from) > 0)) {
                        offer(position, request, limit);
                    }
                }
            }
            more = batch.size() == limit;
        }

        private void offer(PinOrder.Position position, Request request, int limit) {
            Pin pin = ownForm(request);
            if (wanted.test(pin) && (!newestFirst || isShown(request))) {
                batch.put(position, pin);
                if (batch.size() > limit) {
                    batch.pollLastEntry();
                }
            }
        }

        private boolean isShown(Request request) {
            Request shown = shownIf(claims(request.cid()), wanted);
            return shown != null && shown.version() == request.version();
        }

        private Cursor<Request> newest(PinOrder.@Nullable Position from) {
            services.indexer().refresh();
            long before = from == null ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(Math.max(0, from.number()) + 1);
            return withVersions(
                    services.rows().newestFirst(caller.user(), before),
                    Comparator.comparingLong(Request::created).reversed(),
                    version -> version.created() < before);
        }

        private PinOrder.Position position(Request request) {
            long number = order.key() == PinOrder.Key.SIZE
                    ? services.pins().size(request.cid())
                    : request.createdAt().getEpochSecond();
            return new PinOrder.Position(
                    request.cid(),
                    number,
                    order.key() == PinOrder.Key.NAME
                            ? folded(request.pin().options().name())
                            : "");
        }

        private static String folded(String name) {
            return SearchText.fold(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)));
        }

        @Override
        public void close() {
            batch.clear();
            more = false;
        }
    }
}
