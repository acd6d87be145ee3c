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
package org.pinion.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterPolicy;
import org.pinion.spi.config.SecretErasure;
import org.pinion.spi.config.SecretErasure.Remains;
import org.pinion.spi.consensus.Quorum;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.internal.SecretReplacement.Cause;
import org.pinion.toolkit.internal.SecretReplacement.Secret;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.table.DeclaredTables;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves the machine of a removed peer without secrets that work: the peer erases them, or else the members replace them. Any thread; blocks.
 *
 * @spec bundles/cluster/README.md "The secrets of a removed peer"
 */
final class RemovedSecrets {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Query<Query.Empty, Erased> ERASE =
            new Query<>("members.erase", Query.Empty.class, Erased.class, Duration.ofSeconds(15));
    private static final Query<Subject, Standing> STANDING =
            new Query<>("members.standing", Subject.class, Standing.class, Duration.ofSeconds(3));
    private static final Duration NEWS_LIMIT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_NAMED = 8;

    /** What the machine could read in a table of sealed values. Replacing it would cut off its users, so the operator chooses the time. */
    private static final Map<String, String> SEALED = Map.of(
            "access-keys",
            "the S3 access keys; issue new ones, and revoke these with \"access-keys rm\"",
            "link-keys",
            "the share links that exist now; revoke confidential ones with \"share rm\"",
            "names",
            "the keys of published sites, which are their addresses; only publishing under a new key replaces one",
            "webhooks",
            "the URLs and secrets of webhooks; change them at the receivers, and add the webhooks again",
            "plugins",
            "any secrets in the settings of plugins",
            ClusterPolicy.TABLE,
            "any secrets in the cluster policy");

    private final LocalPeer local;
    private final MemberSnapshots members;
    private final TrustTables trust;
    private final Queries queries;
    private final SelfRemovalJob selfRemoval;
    private final DeclaredTables<String> sealedTables;
    private final List<SecretReplacement> replacements;

    private record Erased(List<String> keptIn, boolean keepsClusterSecret) {}

    private record Subject(PeerId peer) {}

    private record Standing(boolean writes) {}

    RemovedSecrets(LocalPeer local, SelfRemovalJob selfRemoval) {
        this.local = local;
        this.selfRemoval = selfRemoval;
        members = MemberSnapshots.of(local);
        trust = new TrustTables(local.parts());
        queries = new Queries(local.parts());
        sealedTables = new DeclaredTables<>(
                local.parts(), (policies, table) -> Optional.of(table).filter(policies::holdsSealedValues));
        replacements = local.parts().all(SecretReplacement.class, () -> {});
        queries.answer(ERASE, (caller, request) -> erase(caller));
        queries.answer(
                STANDING,
                (caller, request) ->
                        new Standing(members.snapshot().of(request.peer()).writes()));
    }

    /** Whether a peer is a member, or has left at a shutdown and may return. Ask before its removal. */
    boolean isMember(PeerId peer) {
        return members.snapshot().current().contains(peer) || trust.of(peer).orElse(false);
    }

    /** Keeps this peer running until the response of its own removal, which passes through it, has ended. */
    <T> Cursor<T> outlasting(Cursor<T> response) {
        return selfRemoval.outlasting(response);
    }

    /**
     * Has a peer that was just removed erase its secrets, or replaces them. A forced removal erases nothing, because the peer's folder may have
     * the only copy of something.
     *
     * @param wasMember false if an earlier command has removed it, or if it never was a member
     * @param ownRequest whether the command runs at the removed peer, which a new cluster secret would cut off before it has the report
     * @return what the operator has to know, in lines
     */
    String afterRemoval(PeerId peer, boolean wasMember, boolean reachable, boolean force, boolean ownRequest) {
        boolean admitted =
                wasMember && local.part(ClusterConfig.class).get().joining().admitsBySecret();
        String admission = admitted ? "New peers need an invitation or \"peers trust\" from now on. " : "";
        try {
            return admission + eraseOrReplace(peer, wasMember, reachable, force, ownRequest);
        } catch (ClusterException e) {
            // The removal is in force, and its pins still have to be allocated to others.
            return admission + "The peer's machine may still have the cluster's secrets."
                    + report(
                            peer,
                            List.of("Their replacement has failed: " + e.getMessage() + ". Repeat " + command(peer)
                                    + "."));
        }
    }

    private String eraseOrReplace(
            PeerId peer, boolean wasMember, boolean reachable, boolean force, boolean ownRequest) {
        if (!wasMember && !members.snapshot().wasRemoved(peer)) {
            return "";
        }
        Optional<Erased> erased = force || !(reachable || ownRequest) ? Optional.empty() : askToErase(peer);
        if (erased.isPresent()) {
            // A peer that has removed itself can write no more records.
            if (!peer.equals(local.id())) {
                replacements.forEach(service -> service.erasedBy(peer));
            }
            return describe(peer, erased.get(), ownRequest);
        }
        // Under Raft a removed peer stops by itself.
        String stop = reachable && local.part(Quorum.class).now() == null ? "Stop its daemon now. " : "";
        if (ownRequest || !(wasMember || force)) {
            return stop + "If its machine still has the cluster's secrets, replace them with " + command(peer)
                    + " at a member";
        }
        return stop + "The peer's machine may still have the cluster's secrets."
                + report(peer, replaceAll(peer, wasMember ? Cause.UNCONFIRMED : Cause.REPEATED));
    }

    private Optional<Erased> askToErase(PeerId peer) {
        PeerOutcome<Erased> outcome = queries.ask(peer, ERASE, Query.EMPTY);
        if (outcome.response().isEmpty()) {
            LOG.warn("{} has not confirmed that it has erased the cluster's secrets: {}", peer, outcome.error());
        }
        return outcome.response();
    }

    private Erased erase(PeerId caller) {
        if (local.part(Quorum.class).now() == null
                && local.part(ClusterConfig.class).get().settings().followerMode()) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "a follower is no member, and erases nothing");
        }
        SecretErasure erasure = local.part(SecretErasure.class).now();
        if (erasure == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer does not run the bundle config");
        }
        try {
            Remains remains = erasure.erase();
            LOG.info("{} has removed this peer, which has erased its configuration and the cluster's secrets", caller);
            return new Erased(remains.places(), remains.clusterSecret());
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot erase the cluster's secrets: " + e, e);
        } finally {
            selfRemoval.removed();
        }
    }

    private String describe(PeerId peer, Erased erased, boolean ownRequest) {
        String done = "The peer has erased its configuration and the cluster's secrets, and stops";
        if (erased.keptIn().isEmpty()) {
            return done;
        }
        // The other peer has chosen this text, which must not control the terminal.
        String places = ReportTexts.firstOf(erased.keptIn(), MAX_NAMED).replaceAll("\\p{Cc}", " ");
        boolean canReplace = erased.keepsClusterSecret() && !ownRequest;
        return done + ". Its machine keeps secrets in " + places + "; delete them there."
                + (canReplace
                        ? report(
                                peer,
                                replace(Secret.CLUSTER_SECRET, peer, Cause.KEPT_BY_OPERATOR).stream()
                                        .toList())
                        : "");
    }

    private List<String> replaceAll(PeerId peer, Cause cause) {
        List<String> lines = new ArrayList<>();
        List<PeerId> unaware = awaitNews(peer);
        if (unaware.isEmpty()) {
            Stream.of(Secret.values())
                    .forEach(secret -> replace(secret, peer, cause).ifPresent(lines::add));
        } else {
            List<String> names = unaware.stream()
                    .map(member -> members.snapshot().of(member).name())
                    .toList();
            lines.add("Not replaced: any secret, because " + ReportTexts.firstOf(names, MAX_NAMED)
                    + " would still pass it on to that peer. Repeat " + command(peer) + " later.");
        }
        new TreeSet<>(sealedTables.inUse())
                .stream()
                        .flatMap(table -> Stream.ofNullable(SEALED.get(table)))
                        .forEach(what -> lines.add("Not replaced: " + what + "."));
        if (!local.part(ClusterConfig.class).get().privacy().swarm().isEmpty()) {
            lines.add(
                    "Not replaced: the swarm key, which other IPFS nodes may share; change ipfs_connector.embedded.swarm_key in the service.json of each peer, and the key of those nodes.");
        }
        lines.add(
                "Not replaced: any passwords and tokens in its service.json or environment, such as the token \"initial\".");
        return lines;
    }

    /** Waits until no online member takes the peer for one any more, and returns those that still do. */
    private List<PeerId> awaitNews(PeerId peer) {
        long began = local.executors().nanoTime();
        while (true) {
            List<PeerId> asked = members.snapshot().peers().stream()
                    .filter(member ->
                            member.online() && member.writes() && !member.peer().equals(peer))
                    .map(MemberState::peer)
                    .toList();
            List<PeerId> unaware = queries.askAll(asked, STANDING, new Subject(peer)).stream()
                    .filter(outcome ->
                            outcome.response().filter(Standing::writes).isPresent())
                    .map(PeerOutcome::peer)
                    .toList();
            if (unaware.isEmpty()
                    || local.executors().nanoTime() - began > NEWS_LIMIT.toNanos()
                    || !Waits.pause(POLL, new CompletableFuture<>())) {
                return unaware;
            }
        }
    }

    /** A failure does not undo the removal, and does not keep the other secrets from being replaced. */
    private Optional<String> replace(Secret secret, PeerId peer, Cause cause) {
        Optional<SecretReplacement> service =
                replacements.stream().filter(one -> one.secret() == secret).findFirst();
        if (service.isEmpty()) {
            return Optional.of("Not replaced: " + secret.title()
                            + ", because this peer does not run its feature. If the cluster has one, repeat "
                            + command(peer) + " at a peer that does.")
                    .filter(line ->
                            secret != Secret.AUTHORITY || sealedTables.inUse().contains("remote-authorities"));
        }
        try {
            return service.get().replace(peer, cause).map(next -> "Replaced: " + secret.title() + ". " + next);
        } catch (ClusterException e) {
            return Optional.of("Not replaced: " + secret.title() + ": " + e.getMessage() + ".");
        }
    }

    /** The log has it too, because the clients of IPFS Cluster show no notice. */
    private static String report(PeerId peer, List<String> lines) {
        lines.forEach(line -> LOG.warn("after the removal of {}: {}", peer, line));
        return lines.stream().map(line -> "\n" + line).collect(Collectors.joining());
    }

    private static String command(PeerId peer) {
        return "\"ipfs-cluster-ctl peers rm --force " + peer + "\"";
    }
}
