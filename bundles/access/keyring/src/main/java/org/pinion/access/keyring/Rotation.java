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
package org.pinion.access.keyring;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.ClusterSecrets;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;

/**
 * Coordinates one step of a rotation. A step begins only if every participant is ready for it, so that no peer is cut off; if it
 * fails half way, the peers still accept each other and it can be repeated. Blocks. For one command.
 */
final class Rotation {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final PeerId self;
    private final List<PeerId> participants;
    private final PeerNames names;
    private final PeerQueries queries;

    /** What one peer answered: its state, or why there is none. */
    record Answer(PeerId peer, @Nullable KeyringState state, String failure) {}

    /** {@code participants} includes {@code self}. */
    Rotation(PeerId self, List<PeerId> participants, PeerNames names, PeerQueries queries) {
        this.self = self;
        this.participants = List.copyOf(participants);
        this.names = names;
        this.queries = queries;
    }

    List<Answer> status() {
        return send(participants, LocalKeyring.statusRequest());
    }

    /** Makes every participant accept a new secret: the one that this peer has as its next, or else a random one. */
    String add(ClusterSecrets own) {
        if (own.current().isEmpty()) {
            throw refusal("this cluster has no secret; set cluster.secret on all peers and restart them");
        }
        String current = KeyringState.fingerprint(own.current());
        requireAll(state -> state.current().equals(current) && state.previous().isEmpty()
                ? ""
                : "it is in an earlier rotation; finish that with \"secret switch\" and \"secret remove\"");
        String secret = own.next().isEmpty() ? randomSecret() : own.next();
        // This peer stores it first, so that a repetition distributes the same secret.
        apply(List.of(self), LocalKeyring.addRequest(secret));
        apply(participants, LocalKeyring.addRequest(secret));
        return who() + " now also accept the secret " + KeyringState.fingerprint(secret)
                + ". Next: ipfs-cluster-ctl secret switch";
    }

    /** Makes every participant dial with the new secret. */
    String switchOver(ClusterSecrets own) {
        if (own.others().isEmpty()) {
            throw refusal("this peer has no new secret to switch to; begin with \"ipfs-cluster-ctl secret add\"");
        }
        String target = KeyringState.fingerprint(own.next().isEmpty() ? own.current() : own.next());
        requireAll(state -> state.current().equals(target) || state.next().equals(target)
                ? ""
                : "it does not have the secret " + target + "; run \"secret add\" again");
        apply(participants, LocalKeyring.switchRequest(target));
        return who() + " now dial with the secret " + target
                + " and still accept the old one. Give the new one, which is"
                + " cluster.secret in service.json, to followers and excluded peers. Next: ipfs-cluster-ctl secret remove";
    }

    /** Makes every participant accept only the secret that it dials with. Before a switch, this cancels the rotation. */
    String remove(ClusterSecrets own) {
        if (own.current().isEmpty()) {
            throw refusal("this cluster has no secret, so there is none to remove");
        }
        String remaining = KeyringState.fingerprint(own.current());
        requireAll(state -> state.current().equals(remaining)
                ? ""
                : "it dials with the secret " + state.current() + " and this peer with " + remaining
                        + "; run \"secret switch\" again");
        apply(participants, LocalKeyring.removeRequest(remaining, participants));
        return (own.next().isEmpty() ? "" : "The rotation is cancelled, because the peers had not switched. ") + who()
                + " accept only the secret " + remaining + ".";
    }

    private static String randomSecret() {
        byte[] secret = new byte[NetworkSecret.BYTES];
        RANDOM.nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }

    private String who() {
        return "The peers (" + participants.stream().map(names::name).collect(Collectors.joining(", ")) + ")";
    }

    /** {@code objection} says why a peer in that state is not ready, or returns the empty text. */
    private void requireAll(Function<KeyringState, String> objection) {
        List<String> lines = new ArrayList<>();
        for (Answer answer : status()) {
            KeyringState state = answer.state();
            String reason = state == null
                    ? answer.failure()
                    : state.obstacle().isEmpty() ? objection.apply(state) : state.obstacle();
            if (!reason.isEmpty()) {
                lines.add(line(answer.peer(), reason));
            }
        }
        if (!lines.isEmpty()) {
            throw refusal("nothing was changed, because these peers are not ready:\n" + String.join("\n", lines)
                    + "\nCorrect that, or leave a peer out with --exclude PEER and change its secret by hand");
        }
    }

    private void apply(List<PeerId> peers, Map<String, Object> request) {
        List<String> lines = send(peers, request).stream()
                .filter(answer -> answer.state() == null)
                .map(answer -> line(answer.peer(), answer.failure()))
                .toList();
        if (!lines.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the step failed on these peers:\n" + String.join("\n", lines)
                            + "\nAll peers can still connect to each other. Repeat the command at this peer");
        }
    }

    private String line(PeerId peer, String reason) {
        return "  " + names.name(peer) + ": " + reason;
    }

    private List<Answer> send(List<PeerId> peers, Map<String, Object> request) {
        List<CompletableFuture<Answer>> calls = peers.stream()
                .map(peer -> queries.call(peer, LocalKeyring.QUERY, request, TIMEOUT)
                        .thenApply(document -> new Answer(peer, KeyringState.parse(document), ""))
                        .exceptionally(failure -> new Answer(peer, null, describe(ClusterException.of(failure)))))
                .toList();
        return calls.stream()
                .map(call -> Waits.await(call, TIMEOUT.multipliedBy(2), "asking the peers about their secrets"))
                .toList();
    }

    private static String describe(ClusterException failure) {
        return failure.code() == ErrorCode.NOT_SUPPORTED
                ? "it cannot rotate its secret while it runs: it is a peer of IPFS Cluster or of an earlier release"
                : String.valueOf(failure.getMessage());
    }

    private static HttpStatusException refusal(String message) {
        return new HttpStatusException(409, message);
    }
}
