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
package org.pinion.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.policy.PeerSettingChange;
import org.pinion.json.model.policy.PeerSettings;
import org.pinion.policy.PeerSettingsHandler.Request;
import org.pinion.policy.PeerSettingsHandler.Response;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.OwnSettings;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Sends a request about their own settings to the peers that a caller names, and says what became of it on each. Any thread; blocks. */
final class PeerSettingsDispatcher {
    /** After {@code --peer}, this word names no peer. */
    private static final String ALL = "all";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private final Parts parts;
    private final PeerSettingsHandler local;

    PeerSettingsDispatcher(Parts parts, PeerSettingsHandler local) {
        this.parts = parts;
        this.local = local;
    }

    List<PeerSettings> list(List<MemberState> peers, String key) {
        List<PeerSettings> all = new ArrayList<>();
        ask(peers.isEmpty() ? List.of(self()) : peers, new Request(key, null, ""))
                .forEach((peer, response) ->
                        all.add(new PeerSettings(peer.peer(), peer.name(), response.settings(), response.message())));
        return all;
    }

    List<PeerSettingChange> change(List<MemberState> peers, Request request) {
        List<PeerSettingChange> all = new ArrayList<>();
        ask(peers.isEmpty() ? List.of(onlyMember(request)) : peers, request)
                .forEach((peer, response) -> all.add(new PeerSettingChange(
                        peer.peer(), peer.name(), response.status(), response.message(), response.warnings())));
        return all;
    }

    private MembershipSnapshot snapshot() {
        return parts.of(Members.class).get().snapshot();
    }

    private MemberState self() {
        return snapshot().of(parts.of(Secrets.class).get().peerId());
    }

    /** This peer and the other members, offline ones too. */
    private List<MemberState> members() {
        PeerId self = self().peer();
        return snapshot().peers().stream()
                .filter(peer -> peer.writes() || peer.peer().equals(self))
                .toList();
    }

    /** The peers with these names or IDs, and with {@code all} every member. */
    List<MemberState> resolve(List<String> names, boolean all) {
        List<MemberState> peers = new ArrayList<>(all ? members() : List.of());
        for (String name : names) {
            peers.add(snapshot().of(parts.of(PeerNames.class).get().resolve(name)));
        }
        return peers;
    }

    /** Returns this peer if it is alone. Otherwise it throws with the command to run, unless this peer would refuse that too. */
    private MemberState onlyMember(Request request) {
        MemberState self = self();
        List<MemberState> members = members();
        if (members.size() == 1) {
            return self;
        }
        String value = Objects.requireNonNull(request.value());
        try {
            parts.of(PolicySettings.class).get().own().check(request.key(), value, true);
        } catch (ClusterException e) {
            throw new ClusterException(e.code(), self.name() + ": " + e.getMessage(), e);
        }
        boolean isUsable = self.name().matches("\\w[\\w.-]*")
                && !self.name().equals(ALL)
                && snapshot().peers().stream()
                                .filter(peer -> peer.name().equals(self.name()))
                                .count()
                        == 1;
        String peer = "--peer " + (isUsable ? self.name() : self.peer()) + " " + request.key();
        throw new ClusterException(
                ErrorCode.BAD_REQUEST,
                request.key()
                        + " is a setting of each peer, so name one or more members with --peer, or all with --peer all."
                        + " For the contacted peer: ipfs-cluster-ctl config "
                        + (value.equals("null") ? "unset " + peer : "set " + peer + " " + OwnSettings.VALUE));
    }

    /** This peer comes last, because its change may close the connections to the others. The result is sorted by name. */
    private Map<MemberState, Response> ask(List<MemberState> peers, Request request) {
        MemberState self = self();
        Map<MemberState, Response> responses = new TreeMap<>(Comparator.comparing(MemberState::name)
                .thenComparing(peer -> peer.peer().toString()));
        Map<PeerId, MemberState> asked = new HashMap<>();
        for (MemberState peer : peers) {
            if (peer.peer().equals(self.peer())) {
                continue;
            }
            if (!peer.writes()) {
                responses.put(
                        peer,
                        Response.failure(
                                PeerSettingsHandler.REFUSED,
                                "it is not a member, so its settings belong to its owner"));
            } else if (!peer.online()) {
                responses.put(peer, Response.failure("offline", "it is offline; repeat the command when it is back"));
            } else {
                asked.put(peer.peer(), peer);
            }
        }
        Query<Request, Response> query =
                request.value() == null ? PeerSettingsHandler.QUERY.within(READ_TIMEOUT) : PeerSettingsHandler.QUERY;
        for (PeerOutcome<Response> outcome : new Queries(parts).askAll(asked.keySet(), query, request)) {
            responses.put(Objects.requireNonNull(asked.get(outcome.peer())), describe(outcome, request));
        }
        if (peers.stream().anyMatch(peer -> peer.peer().equals(self.peer()))) {
            responses.put(self, local.serve(request, true));
        }
        return responses;
    }

    private static Response describe(PeerOutcome<Response> outcome, Request request) {
        boolean reads = request.value() == null;
        return switch (outcome.kind()) {
            case ANSWERED -> outcome.orThrow();
            case UNSUPPORTED ->
                Response.failure(
                        "unsupported",
                        "it runs IPFS Cluster, or no bundle org.pinion.policy; "
                                + (reads ? "read its service.json" : "edit its service.json, and restart it"));
            case UNREACHABLE, FAILED ->
                Response.failure(
                        "unknown",
                        "it has not responded (" + outcome.error() + ")"
                                + (reads
                                        ? ""
                                        : ", and may have the old or the new value; it is safe to repeat the command"));
        };
    }
}
