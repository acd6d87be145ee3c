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
package org.pinion.client;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/**
 * Pins and statuses with their sizes. Every method blocks, and the caller closes a cursor. A peer of IPFS Cluster reports every
 * size as unknown, and ignores the conditions of a query. {@code local} asks only the contacted peer.
 */
public final class SizeCalls {
    private final HttpTransport http;

    SizeCalls(HttpTransport http) {
        this.http = http;
    }

    /** One pin of the pin set. */
    public Sized<Pin> allocation(Cid cid) {
        return http.one("GET", "/allocations/" + cid + "?size=true", PinRecords::sizedPin);
    }

    /** The pins that meet the conditions, in the order of their CIDs. */
    public Cursor<Sized<Pin>> allocations(PinQuery query) {
        return http.stream("GET", "/allocations?size=true" + conditions(query), PinRecords::sizedPin);
    }

    /** As {@link ClusterClient#search}, with sizes. */
    public Cursor<Sized<Pin>> search(PinQuery query, SearchText text) {
        SearchText.Matcher matcher = text.matcher();
        return http.stream("GET", "/allocations?size=true&" + Queries.of(query, text), PinRecords::sizedPin)
                .filter(pin -> query.matches(pin.item()) && matcher.matches(pin.item()));
    }

    /** As {@link ClusterClient#underReplicated}, with sizes. */
    public Cursor<Sized<Pin>> underReplicated(PinQuery query, SearchText text) {
        return http.stream(
                "GET", "/health/under-replicated?size=true&" + Queries.of(query, text), PinRecords::sizedPin);
    }

    /** The status of one CID, with the progress of the peers that are fetching it. */
    public Sized<GlobalPinInfo> status(Cid cid, boolean local) {
        return http.one("GET", "/pins/" + cid + "?size=true&local=" + local + "&offline=true", PinRecords::sizedStatus);
    }

    /** The statuses of several CIDs. */
    public Cursor<Sized<GlobalPinInfo>> statuses(List<Cid> cids, boolean local) {
        String list = cids.stream().map(Cid::toString).collect(Collectors.joining(","));
        // A peer takes an empty list for all pins.
        return cids.isEmpty()
                ? Cursor.empty()
                : http.stream("GET", "/pins?size=true&local=" + local + "&cids=" + list, PinRecords::sizedStatus);
    }

    /**
     * The statuses of the pins that meet the conditions.
     *
     * @param filter statuses, separated by commas; empty for all
     */
    public Cursor<Sized<GlobalPinInfo>> statusAll(PinQuery query, String filter, boolean local) {
        String target = "/pins?size=true&local=" + local + "&filter=" + ClusterClient.encode(filter);
        return http.stream("GET", target + conditions(query), PinRecords::sizedStatus);
    }

    /** The object {@code BUCKET/KEY} or {@code s3://BUCKET/KEY}, as a pin of that name; empty if the caller has none. */
    public Optional<Sized<Pin>> object(String name) {
        return objects("name=" + ClusterClient.encode(name)).take(1).stream().findFirst();
    }

    /** The caller's objects whose {@code BUCKET/KEY} contains a text, as pins of those names. A text that begins with a bucket is a prefix. */
    public Cursor<Sized<Pin>> searchObjects(SearchText text) {
        return objects("search=" + ClusterClient.encode(text.text()));
    }

    private Cursor<Sized<Pin>> objects(String selector) {
        try {
            return http.stream("GET", "/objects?" + selector, PinRecords::sizedPin);
        } catch (ApiException e) {
            if (!e.isUnknownRoute()) {
                throw e;
            }
            return Cursor.empty();
        }
    }

    /** The status of an {@link #object}. An empty one is on no peer. */
    public Sized<GlobalPinInfo> objectStatus(String name, boolean local) {
        return http.one(
                "GET",
                "/objects/status?local=" + local + "&name=" + ClusterClient.encode(name),
                PinRecords::sizedStatus);
    }

    private static String conditions(PinQuery query) {
        String text = Queries.of(query, Page.ALL);
        return text.isEmpty() ? "" : "&" + text;
    }
}
