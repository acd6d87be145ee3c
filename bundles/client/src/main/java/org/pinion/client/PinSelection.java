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

import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;

/** Which pins a {@linkplain PinListingCalls listing} contains, and in which order. Immutable. */
public final class PinSelection {
    /** All pins, in the order of their CIDs. */
    public static final PinSelection ALL =
            new PinSelection(PinQuery.ALL, QueryString.EMPTY, PinOrder.BY_CID, Page.ALL, null);

    private final PinQuery query;
    private final QueryString filters;
    private final PinOrder order;
    private final Page page;
    private final @Nullable Sized<Pin> last;

    private PinSelection(PinQuery query, QueryString filters, PinOrder order, Page page, @Nullable Sized<Pin> last) {
        this.query = query;
        this.filters = filters;
        this.order = order;
        this.page = page;
        this.last = last;
    }

    /** Only pins that meet these conditions. */
    public PinSelection withQuery(PinQuery conditions) {
        return new PinSelection(conditions, filters, order, page, last);
    }

    /** Only pins whose name contains this text in any case, or whose CID starts with it. */
    public PinSelection withSearch(String text) {
        return new PinSelection(query, filters.with("search", text), order, page, last);
    }

    /**
     * Only the pins of an owner: {@code operator}, {@code request:USER}, {@code name:NAME}, {@code follow:PATH}, or a
     * kind such as {@code name}. The caller has to see all pins.
     */
    public PinSelection withOwner(String owner) {
        return new PinSelection(query, filters.with("owner", owner), order, page, last);
    }

    /** Without the pins whose owners are all of one kind, such as {@code object}. */
    public PinSelection withoutOwner(String kind) {
        return new PinSelection(query, filters.with("except-owner", kind), order, page, last);
    }

    /** The order of the pins. */
    public PinSelection withOrder(PinOrder sorting) {
        return new PinSelection(query, filters, sorting, page, last);
    }

    /** One page. Unless the order is by CID, the pin behind which it begins has to exist. */
    public PinSelection withPage(Page part) {
        return new PinSelection(query, filters, order, part, null);
    }

    /** The page that follows a listed pin, even if that pin has been changed or removed since. */
    public PinSelection behind(Sized<Pin> pin) {
        return new PinSelection(query, filters, order, page.behind(pin.item().cid()), pin);
    }

    /** The percent-encoded query with its question mark; {@code own} has at least one parameter of the route. */
    String encoded(QueryString own) {
        StringJoiner all = new StringJoiner("&").add(own.with(filters).encoded());
        String conditions = Queries.of(query, page);
        if (!conditions.isEmpty()) {
            all.add(conditions);
        }
        if (order.key() != PinOrder.Key.CID) {
            all.add("sort=" + order.key().name().toLowerCase(Locale.ROOT)).add("reverse=" + order.reverse());
            if (last != null) {
                all.add("after-value=" + ClusterClient.encode(sortValue(last)));
            }
        }
        return all.toString();
    }

    private String sortValue(Sized<Pin> pin) {
        PinSize size = pin.size();
        return switch (order.key()) {
            case CID -> "";
            case NAME -> pin.item().options().name();
            case CREATED -> Objects.toString(pin.item().timestamp(), "");
            case SIZE -> size == null ? "" : Long.toString(size.bytes());
        };
    }
}
