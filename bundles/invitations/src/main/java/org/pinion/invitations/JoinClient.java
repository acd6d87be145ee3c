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
package org.pinion.invitations;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.ConnectionLimits;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.InvitationRedeemer;

/** Redeems an invitation for {@code init --join}, with a temporary host that does not listen. */
public final class JoinClient implements InvitationRedeemer {
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final String ASK_AGAIN = "get a new one with \"ipfs-cluster-ctl peers invite\"";

    private final HostFactory hosts;
    private final InstantSource clock;

    /** For {@code ServiceLoader}. */
    public JoinClient() {
        this(ServiceLoader.load(HostFactory.class).findFirst().orElseThrow(), InstantSource.system());
    }

    JoinClient(HostFactory hosts, InstantSource clock) {
        this.hosts = hosts;
        this.clock = clock;
    }

    @Override
    public String redeem(String text, PrivateKey identity, Step beforeUse) throws IOException {
        Invitation invitation;
        try {
            invitation = Invitation.parse(text);
        } catch (IllegalArgumentException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
        if (invitation.inviter().equals(PeerId.of(identity))) {
            throw refused("this folder has the identity of the inviting peer; choose a new folder with --config");
        }
        try (Host host = hosts.open(HostSettings.of(identity).withLimits(ConnectionLimits.DEFAULT, DIAL_TIMEOUT))) {
            Connection connection = connect(host.guests().orElseThrow(), invitation);
            try {
                beforeUse.run();
                return request(connection);
            } finally {
                connection.close();
            }
        }
    }

    @Override
    public List<Multiaddr> addressesIn(String text) {
        Invitation invitation = Invitation.parse(text);
        return invitation.addresses().stream()
                .map(address -> address.withPeerId(invitation.inviter()))
                .toList();
    }

    /** Dials even if the invitation has expired by this machine's clock, which may be wrong. */
    private Connection connect(GuestAccess guests, Invitation invitation) throws InterruptedIOException {
        try {
            return await(guests.visit(invitation.inviter(), invitation.addresses(), invitation.key()));
        } catch (ExecutionException | TimeoutException e) {
            if (!clock.instant().isBefore(invitation.expires())) {
                throw refused("the invitation expired at " + invitation.expires() + "; " + ASK_AGAIN);
            }
            if (NetworkException.isSecretDiffers(e)) {
                throw refused("the peer at " + addresses(invitation)
                        + " does not accept this invitation: it was revoked"
                        + " or has expired there. If that peer is still starting, try again; otherwise " + ASK_AGAIN);
            }
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "joining: the inviting peer is unreachable at " + addresses(invitation)
                            + ". Check that it is running"
                            + " and that its cluster port is open to this machine, then run the command again. If it is behind NAT or in a container, get an invitation with its outer address: \"ipfs-cluster-ctl peers invite --address HOST\" ("
                            + reason(e) + ")",
                    e);
        }
    }

    private static String request(Connection connection) throws InterruptedIOException {
        JoinResponse response;
        try {
            response =
                    await(connection.newStream(List.of(JoinResponse.PROTOCOL)).thenCompose(JoinClient::read));
        } catch (ExecutionException | TimeoutException e) {
            response = new JoinResponse(JoinResponse.Status.FAILED, "the connection broke: " + reason(e));
        }
        return switch (response.status()) {
            case ADMITTED -> response.text();
            case REFUSED -> throw refused(printable(response.text()) + "; " + ASK_AGAIN);
            case FAILED ->
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "joining: the inviting peer did not complete the join (" + printable(response.text())
                                + "); run the command again");
        };
    }

    private static CompletionStage<JoinResponse> read(Stream stream) {
        return new MessageReader(stream, JoinResponse.MAX_BYTES)
                .read()
                .thenApply(message -> JoinResponse.decode(message.orElse(new byte[0])));
    }

    private static <T> T await(CompletionStage<T> stage)
            throws ExecutionException, TimeoutException, InterruptedIOException {
        try {
            return stage.toCompletableFuture().get(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("joining was interrupted");
        }
    }

    private static String reason(Exception failure) {
        return failure instanceof TimeoutException
                ? "no response within " + RESPONSE_TIMEOUT.toSeconds() + " s"
                : ClusterException.of(failure).getMessage();
    }

    private static String addresses(Invitation invitation) {
        return invitation.addresses().stream().map(Multiaddr::toString).collect(Collectors.joining(", "));
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    private static ClusterException refused(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "joining: " + reason);
    }
}
