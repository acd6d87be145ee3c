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
package org.pinion.ipfsconnector.embedded.push;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.replication.PushTicket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens push streams and presents their credentials. Thread-safe. */
final class PushDialer {

    /** The limit for dialling a node and receiving its acceptance. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    private final IpfsNetwork network;

    /**
     * A stream that its receiver has accepted.
     *
     * @param forwardKey what another holder must present in order to forward to that receiver
     */
    record Accepted(Stream stream, MessageReader responses, PushTicket forwardKey) {}

    PushDialer(IpfsNetwork network) {
        this.network = network;
    }

    /**
     * Completes within {@link #TIMEOUT}; empty if the node is unreachable or refuses.
     *
     * @param type {@code TICKET} or {@code FORWARD_KEY}
     */
    CompletableFuture<Optional<Accepted>> open(PushMessage.Type type, PushTicket ticket) {
        CompletableFuture<Accepted> result = new CompletableFuture<>();
        network.newStream(ticket.node(), ticket.addresses(), PushService.PROTOCOL)
                .thenCompose(stream -> {
                    result.whenComplete((accepted, failure) -> {
                        if (failure != null) {
                            stream.reset(Stream.RESET_NONE);
                        }
                    });
                    MessageReader responses = new MessageReader(stream, PushMessage.MAX_BYTES);
                    stream.write(PushMessage.of(type, ticket.secret()).frame());
                    return responses
                            .read()
                            .thenApply(response -> new Accepted(stream, responses, forwardKey(ticket, response)));
                })
                .whenComplete((accepted, failure) -> {
                    if (failure == null) {
                        result.complete(accepted);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        return result.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).handle((accepted, failure) -> {
            if (failure != null) {
                LOG.debug(
                        "IPFS node {} accepts no push: {}",
                        ticket.node(),
                        ClusterException.of(failure).getMessage());
            }
            return Optional.ofNullable(accepted);
        });
    }

    private static PushTicket forwardKey(PushTicket ticket, Optional<byte[]> response) {
        PushMessage message = PushMessage.decode(response.orElse(new byte[0]));
        if (message.type() != PushMessage.Type.ACCEPTED) {
            throw message.unexpected();
        }
        return new PushTicket(ticket.node(), ticket.addresses(), message.text());
    }
}
