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
package org.pinion.api.pinsvcapi;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.http.Exchange;

/** Answers of the API as JSON. */
final class PinStatusJson {
    private static final int MAX_DELEGATES = 20;

    private PinStatusJson() {}

    /**
     * One pin with its state.
     *
     * @param created as {@link Moments} count
     * @param info entries of the specification's {@code info}, besides the source
     */
    record Status(
            String requestId,
            PinObject pin,
            PinState state,
            long created,
            Collection<Multiaddr> delegates,
            Map<String, String> info) {
        /** A pin of the pin set, whose request ID is its CID. */
        Status(PinObject pin, PinState state, long created, Collection<Multiaddr> delegates) {
            this(pin.cid().toString(), pin, state, created, delegates, Map.of());
        }

        /** From the status of all peers. */
        static Status of(GlobalPinInfo info, PinState state, long created) {
            Set<Multiaddr> delegates = new LinkedHashSet<>();
            for (PeerPinStatus peer : info.peers().values()) {
                addressed(delegates, peer.ipfsPeerId(), peer.ipfsAddresses());
            }
            PinObject pin = new PinObject(info.cid(), info.name(), info.origins(), info.metadata());
            return new Status(pin, state, created, delegates);
        }
    }

    /** Adds a node's addresses, each with its id at the end, as delegates are given. */
    static void addressed(Set<Multiaddr> into, @Nullable PeerId node, List<Multiaddr> addresses) {
        for (Multiaddr address : addresses) {
            if (into.size() < MAX_DELEGATES) {
                boolean complete = node == null || address.value("p2p").isPresent();
                into.add(complete ? address : Multiaddr.parse(address + "/p2p/" + node));
            }
        }
    }

    static CompletionStage<Void> send(Exchange exchange, int code, Status status) {
        return send(exchange, code, json(status));
    }

    /** A listing: how many pins there are, and the newest of them. */
    static CompletionStage<Void> send(Exchange exchange, long count, Collection<Status> results) {
        return send(
                exchange,
                200,
                PlainJson.object(
                        "count",
                        count,
                        "results",
                        results.stream().map(PinStatusJson::json).toList()));
    }

    static CompletionStage<Void> error(Exchange exchange, int code, String reason, String details) {
        return send(exchange, code, Map.of("error", PlainJson.object("reason", reason, "details", details)));
    }

    static CompletionStage<Void> send(Exchange exchange, int code, Map<String, ?> fields) {
        byte[] bytes = PlainJson.line(fields);
        exchange.status(code)
                .header("Content-Type", "application/json")
                .header("Content-Length", Integer.toString(bytes.length));
        return exchange.write(ByteBuffer.wrap(bytes));
    }

    private static Map<String, @Nullable Object> json(Status status) {
        Map<String, @Nullable Object> info = PlainJson.object("source", "IPFS cluster API");
        info.putAll(status.info());
        return PlainJson.object(
                "requestid",
                status.requestId(),
                "status",
                status.state().text(),
                "created",
                Moments.text(status.created()),
                "pin",
                status.pin().json(),
                "delegates",
                status.delegates(),
                "info",
                info);
    }
}
