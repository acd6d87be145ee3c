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

import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;

/**
 * Searches, sorts and pages through the pin set. Every method blocks, and the caller closes a cursor. A peer that
 * would ignore a condition is detected first, and the call fails with {@link ApiException} and code 501. Any thread.
 */
public final class PinListingCalls {
    private static final QueryString SIZES = QueryString.EMPTY.with("size", true);

    private final HttpTransport http;

    PinListingCalls(HttpTransport http) {
        this.http = http;
    }

    /** The selected pins with their sizes. */
    public Cursor<Sized<Pin>> pins(PinSelection selection) {
        return list("/allocations", selection, SIZES, PinRecords::sizedPin);
    }

    /**
     * The statuses of the selected pins on all peers.
     *
     * @param filter statuses, separated by commas; empty for all
     */
    public Cursor<Sized<GlobalPinInfo>> statuses(PinSelection selection, String filter) {
        return list(
                "/pins", selection, filter.isEmpty() ? SIZES : SIZES.with("filter", filter), PinRecords::sizedStatus);
    }

    /** The selected pins that are short of copies, always in the order of their CIDs. */
    public Cursor<Sized<Pin>> underReplicated(PinSelection selection) {
        return list("/health/under-replicated", selection.withOrder(PinOrder.BY_CID), SIZES, PinRecords::sizedPin);
    }

    /** The selected pins as rows of CSV with their line ends, after a row of headings. */
    public Cursor<String> csv(PinSelection selection) {
        return list("/bulk/export", selection, QueryString.EMPTY.with("json", true), JsonIn::text);
    }

    private <T> Cursor<T> list(String route, PinSelection selection, QueryString own, DocumentCursor.Reader<T> reader) {
        http.release().requirePinion("search and sort pins");
        return http.stream("GET", route + selection.encoded(own), reader);
    }
}
