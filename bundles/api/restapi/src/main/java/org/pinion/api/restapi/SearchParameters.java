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
package org.pinion.api.restapi;

import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.SearchText;

/**
 * The search and the order of a list of pins, as the query of a request gives them.
 *
 * @param text what to search for
 * @param order how to sort
 * @param afterValue what the last pin of the previous page was sorted by; null if the request does not say
 */
record SearchParameters(
        SearchText text, PinOrder order, @Nullable String afterValue) {
    private static final String AFTER_VALUE = "after-value";

    static final Parameter SEARCH = Parameter.query(
            "search",
            ApiSchema.STRING,
            "Only pins whose name contains this in any case, or whose CID starts with it (Pinion)");

    static final List<Parameter> ALL = List.of(
            SEARCH,
            Parameter.query("sort", ApiSchema.choice("created", "name", "size"), "The order, ascending (Pinion)"),
            Parameter.query("reverse", ApiSchema.BOOLEAN, "With sort, the order is descending (Pinion)"),
            Parameter.query(
                    AFTER_VALUE,
                    ApiSchema.STRING,
                    "With sort and after, the creation time, name or size that the last pin had (Pinion)"));

    /**
     * Reads the query.
     *
     * @throws ClusterException {@code BAD_REQUEST} that names the parameter and its value
     */
    static SearchParameters of(Exchange.Request request) {
        String sort = request.parameter("sort");
        PinOrder.Key key = switch (sort) {
            case "" -> PinOrder.Key.CID;
            case "created" -> PinOrder.Key.CREATED;
            case "name" -> PinOrder.Key.NAME;
            case "size" -> PinOrder.Key.SIZE;
            default -> throw PinParameters.bad("parameter sort invalid: \"" + sort + "\" is not created, name or size");
        };
        boolean reverse = PinParameters.bool(request, "reverse", false);
        if (reverse && sort.isEmpty()) {
            throw PinParameters.bad("parameter reverse needs sort=created, name or size");
        }
        return new SearchParameters(
                SearchText.of(request.parameter("search")),
                new PinOrder(key, reverse),
                request.query().containsKey(AFTER_VALUE) ? request.parameter(AFTER_VALUE) : null);
    }

    /** Whether the request searches or sorts. */
    boolean isUsed() {
        return !text.equals(SearchText.ANY) || !order.equals(PinOrder.BY_CID);
    }

    /** The place of the last pin of the previous page: as the request says, or else as the pin is now. */
    PinOrder.Position position(Cid after, Supplier<Pinset> pinset, Part<SizeReports> sizes) {
        if (afterValue != null || order.key() == PinOrder.Key.CID) {
            return parsePosition(after, afterValue == null ? "" : afterValue);
        }
        Pin pin = pinset.get()
                .get(after)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "parameter after: " + after + " is not pinned, so its place in the order is unknown; send "
                                + AFTER_VALUE + " too, or start at the first page"));
        long number = order.key() == PinOrder.Key.SIZE
                ? sizes.get().sizeOf(after).map(PinSize::bytes).orElse(-1L)
                : second(pin.timestamp());
        return new PinOrder.Position(after, number, pin.options().name());
    }

    private PinOrder.Position parsePosition(Cid after, String value) {
        try {
            long number = switch (order.key()) {
                case CID, NAME -> 0;
                case CREATED -> value.isEmpty() ? 0 : second(Times.parse(value));
                case SIZE -> value.isEmpty() ? -1 : Long.parseLong(value);
            };
            return new PinOrder.Position(after, number, value);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("parameter " + AFTER_VALUE + " invalid: \"" + value + "\" is not "
                    + (order.key() == PinOrder.Key.SIZE ? "a number of bytes" : "an RFC 3339 time"));
        }
    }

    private static long second(@Nullable Instant time) {
        return time == null ? 0 : Math.max(0, time.getEpochSecond());
    }
}
