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

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pinion.access.keyring.LocalKeyring.Request;
import org.pinion.common.RandomBytes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/**
 * Coordinates one step of a rotation. A step begins only if every participant is ready for it, so that no peer is cut off; if it
 * fails half way, the peers still accept each other and it can be repeated. Blocks. For one command.
 */
final class Rotation {

    /** Where an operator finds the current secret. */
    static final String PLACE =
            "\"secret\" in a member's pinion/cluster-secret.json, or without that file in its service.json";

    private final PeerId self;
    private final List<PeerId> participants;
    private final PeerNames names;
    private final Queries queries;
    private final String remedy;

    /** {@code participants} includes {@code self}, and {@code remedy} says how to go on if one of them is not ready. */
    Rotation(PeerId self, List<PeerId> participants, PeerNames names, Queries queries, String remedy) {
        this.remedy = remedy;
        this.self = self;
        this.participants = List.copyOf(participants);
        this.names = names;
        this.queries = queries;
    }

    /** The state of each participant. That of a peer that did not answer has only an obstacle. */
    Map<PeerId, KeyringState> status() {
        Map<PeerId, KeyringState> states = new LinkedHashMap<>();
        for (PeerOutcome<KeyringState> outcome :
                queries.askAll(participants, LocalKeyring.QUERY, new Request("status", null, null, null))) {
            states.put(
                    outcome.peer(),
                    outcome.response().orElseGet(() -> new KeyringState("", "", "", describe(outcome))));
        }
        return states;
    }

    /** Makes every participant accept a new secret: the one that this peer has as its next, or else a random one. */
    String add(ClusterSecrets own) {
        if (own.current().isEmpty()) {
            throw refusal(
                    "this cluster has no secret; set cluster.secret in the service.json of all peers and restart them");
        }
        String current = KeyringState.fingerprint(own.current());
        requireAll(state -> state.current().equals(current) && state.previous().isEmpty()
                ? ""
                : "it is in an earlier rotation; finish that with \"secrets switch\" and \"secrets rm\"");
        String secret = own.next().isEmpty() ? RandomBytes.hex(NetworkSecret.BYTES) : own.next();
        // This peer stores it first, so that a repetition distributes the same secret.
        apply(List.of(self), new Request("add", secret, null, null));
        apply(participants, new Request("add", secret, null, null));
        return who() + " now also accept the secret " + KeyringState.fingerprint(secret)
                + ". Next: ipfs-cluster-ctl secrets switch";
    }

    /** Makes every participant dial with the new secret. */
    String switchOver(ClusterSecrets own) {
        if (own.others().isEmpty()) {
            throw refusal("this peer has no new secret to switch to; begin with \"ipfs-cluster-ctl secrets create\"");
        }
        String target = KeyringState.fingerprint(own.next().isEmpty() ? own.current() : own.next());
        requireAll(state -> state.current().equals(target) || state.next().equals(target)
                ? ""
                : "it does not have the secret " + target + "; run \"secrets create\" again");
        apply(participants, new Request("switch", null, target, null));
        return who() + " now dial with the secret " + target + " and still accept the old one. The new one is " + PLACE
                + ". Give it to followers, excluded peers and your deployment's variable or Secret. Next: ipfs-cluster-ctl secrets rm";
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
                        + "; run \"secrets switch\" again");
        apply(participants, new Request("remove", null, remaining, participants));
        return (own.next().isEmpty() ? "" : "The rotation is cancelled, because the peers had not switched. ") + who()
                + " accept only the secret " + remaining + ".";
    }

    /** Runs all steps. A rotation that is under way is ended first, because a peer that was removed meanwhile knows its secret too. */
    void runAll(Supplier<ClusterSecrets> own) {
        if (!own.get().others().isEmpty()
                || status().values().stream()
                        .anyMatch(state -> !state.previous().isEmpty())) {
            if (status().values().stream().map(KeyringState::current).distinct().count() > 1) {
                switchOver(own.get());
            }
            remove(own.get());
        }
        add(own.get());
        switchOver(own.get());
        remove(own.get());
    }

    private String who() {
        return "The peers (" + participants.stream().map(names::name).collect(Collectors.joining(", ")) + ")";
    }

    /** {@code objection} says why a peer in that state is not ready, or returns the empty text. */
    private void requireAll(Function<KeyringState, String> objection) {
        List<String> lines = new ArrayList<>();
        status().forEach((peer, state) -> {
            String reason = state.obstacle().isEmpty() ? objection.apply(state) : state.obstacle();
            if (!reason.isEmpty()) {
                lines.add(line(peer, reason));
            }
        });
        if (!lines.isEmpty()) {
            throw refusal("nothing was changed, because these peers are not ready:\n" + String.join("\n", lines) + "\n"
                    + remedy);
        }
    }

    private void apply(List<PeerId> peers, Request request) {
        List<String> lines = queries.askAll(peers, LocalKeyring.QUERY, request).stream()
                .filter(outcome -> outcome.response().isEmpty())
                .map(outcome -> line(outcome.peer(), describe(outcome)))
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

    private static String describe(PeerOutcome<?> failure) {
        return failure.kind() == PeerOutcome.Kind.UNSUPPORTED
                ? "it cannot rotate its secret while it runs: it is a peer of IPFS Cluster, or lacks the feature pinion-access-keyring"
                : failure.error();
    }

    private static HttpStatusException refusal(String message) {
        return new HttpStatusException(409, message);
    }
}
