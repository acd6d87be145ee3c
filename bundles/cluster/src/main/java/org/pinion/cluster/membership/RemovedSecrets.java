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
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.SecretErasure;
import org.pinion.spi.config.internal.SecretErasure.Remains;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.credential.SecretEpochs;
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
    private static final String REPLACED = "Replaced: ";

    /** By table, what a void epoch cuts off, whether or not this peer runs the table's bundle. */
    private static final Map<String, String> VOIDED = Map.of(
            "access-keys",
                    "the secrets of the S3 access keys, with their presigned URLs. \"access-keys ls\" marks the keys, and \"access-keys renew ID\" prints a new secret for the client",
            "link-keys",
                    "the keys of share links. \"share ls\" marks the links, which keep their content, and \"share renew ID\" prints a new URL to send");

    /** By table, what the machine could read and only somebody outside the cluster can replace. */
    private static final Map<String, String> SEALED = Map.of(
            "names",
            "the keys of published sites, which are their IPNS addresses. The machine can redirect an address for IPFS nodes outside the cluster; only publishing under a new key ends that",
            "webhooks",
            "the URLs of webhooks; if one is a credential, change it at the receiver and add the webhook again",
            "plugins",
            "any secrets in the settings of plugins",
            ClusterPolicy.TABLE,
            "any secrets in the cluster policy");

    private final LocalPeer local;
    private final MemberSnapshots members;
    private final TrustTables trust;
    private final SecretEpochs epochs;
    private final Queries queries;
    private final SelfRemovalJob selfRemoval;
    private final DeclaredTables<String> sealedTables;
    private final List<SecretReplacement> replacements;

    /**
     * A removal that is in force.
     *
     * @param wasMember false if an earlier command has removed the peer, or if it never was a member
     * @param keepSecrets whether the operator vouches for its disks
     * @param ownRequest whether the command runs at the removed peer, which a new cluster secret would cut off before it has the report
     */
    record Removed(
            PeerId peer,
            boolean wasMember,
            boolean reachable,
            boolean force,
            boolean keepSecrets,
            boolean ownRequest) {}

    private record Erased(List<String> keptIn, boolean keepsClusterSecret) {}

    private record Subject(PeerId peer) {}

    private record Standing(boolean writes) {}

    RemovedSecrets(LocalPeer local, SelfRemovalJob selfRemoval) {
        this.local = local;
        this.selfRemoval = selfRemoval;
        members = MemberSnapshots.of(local);
        trust = new TrustTables(local.parts());
        epochs = new SecretEpochs(local.parts());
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
     * @return what the operator has to know, in lines
     */
    String afterRemoval(Removed removed) {
        PeerId peer = removed.peer;
        boolean admitted = removed.wasMember
                && local.part(ClusterConfig.class).get().joining().admitsBySecret();
        String admission = admitted ? "New peers need an invitation or \"peers trust\" from now on. " : "";
        try {
            return admission + eraseOrReplace(removed);
        } catch (ClusterException e) {
            // The removal is in force, and its pins still have to be allocated to others.
            String repeat = command(peer) + (removed.keepSecrets ? " with --keep-secrets" : "");
            return admission + "The peer's machine may still have the cluster's secrets."
                    + report(
                            peer,
                            List.of("Their replacement has failed: " + e.getMessage() + ". Repeat " + repeat + "."));
        }
    }

    private String eraseOrReplace(Removed removed) {
        PeerId peer = removed.peer;
        if (!removed.wasMember && !members.snapshot().wasRemoved(peer)) {
            return "";
        }
        // A peer that has removed itself can write no more records.
        boolean writes = !peer.equals(local.id());
        Optional<Erased> erased =
                removed.force || !(removed.reachable || removed.ownRequest) ? Optional.empty() : askToErase(peer);
        if (writes && removed.wasMember) {
            epochs.forget(peer);
        }
        if (writes && (erased.isPresent() || removed.keepSecrets)) {
            replacements.forEach(service -> service.erasedBy(peer));
            if (erased.isPresent() || !members.snapshot().trustsEverybody()) {
                shutOut(peer);
            }
        }
        if (erased.isPresent()) {
            return describe(removed, erased.get());
        }
        // Under Raft a removed peer stops by itself.
        String stop = removed.reachable && local.part(Quorum.class).now() == null ? "Stop its daemon now. " : "";
        if (removed.keepSecrets || removed.ownRequest || !(removed.wasMember || removed.force)) {
            return stop
                    + (removed.keepSecrets
                            ? "No secret was replaced. If somebody else gets its disks"
                            : "If its machine was not erased")
                    + ", replace the secrets with " + command(peer) + " at a member";
        }
        return stop + "The peer's machine may still have the cluster's secrets."
                + report(peer, replaceAll(peer, epochs.isVoidFor(peer) ? Cause.REPEATED : Cause.UNCONFIRMED));
    }

    /** Without the record, a forced removal only voids more than it has to. */
    private void shutOut(PeerId peer) {
        try {
            epochs.shutOut(peer);
        } catch (ClusterException e) {
            LOG.warn("a forced removal of {} would also void the later secrets: {}", peer, e.getMessage());
        }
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

    private String describe(Removed removed, Erased erased) {
        PeerId peer = removed.peer;
        String done = "The peer has erased its configuration and the cluster's secrets, and stops";
        if (erased.keptIn().isEmpty()) {
            return done;
        }
        // The other peer has chosen this text, which must not control the terminal.
        String places = ReportTexts.firstOf(erased.keptIn(), MAX_NAMED).replaceAll("\\p{Cc}", " ");
        boolean canReplace = erased.keepsClusterSecret() && !removed.ownRequest && !removed.keepSecrets;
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
            Optional<String> clusterSecret = replace(Secret.CLUSTER_SECRET, peer, cause);
            clusterSecret.ifPresent(lines::add);
            replace(Secret.RECOVERY_SECRET, peer, cause).ifPresent(lines::add);
            replace(Secret.AUTHORITY, peer, cause).ifPresent(lines::add);
            lines.addAll(voidSealed(
                    peer,
                    clusterSecret.filter(line -> line.startsWith(REPLACED)).isPresent()));
            replace(Secret.WEBHOOK_SECRETS, peer, cause).ifPresent(lines::add);
        } else {
            List<String> names = unaware.stream()
                    .map(member -> members.snapshot().of(member).name())
                    .toList();
            lines.add("Not replaced: any secret, because " + ReportTexts.firstOf(names, MAX_NAMED)
                    + " would still pass it on to that peer. Repeat " + command(peer) + " later.");
        }
        lines.addAll(linesOfTablesInUse("Not replaced: ", SEALED));
        if (!local.part(ClusterConfig.class).get().privacy().swarm().isEmpty()) {
            lines.add(
                    "Not replaced: the swarm key, which other IPFS nodes may share, and with which the machine can still fetch content by its CID; change ipfs_connector.embedded.swarm_key in the service.json of each peer, and the key of those nodes.");
        }
        lines.add(
                "Not replaced: any passwords and tokens in its service.json or environment, such as the token \"initial\".");
        return lines;
    }

    /** It does not depend on the other replacements, so an offline member leaves the machine no key that works. */
    private List<String> voidSealed(PeerId peer, boolean hasNewClusterSecret) {
        try {
            // While everybody is trusted, the cluster secret gets the machine the later records too.
            if (hasNewClusterSecret || !members.snapshot().trustsEverybody()) {
                epochs.shutOut(peer);
            }
            return epochs.voidFor(peer) ? linesOfTablesInUse(REPLACED, VOIDED) : List.of();
        } catch (ClusterException e) {
            return List.of("Not replaced: the secrets of any access keys, share links and webhooks: " + e.getMessage()
                    + ". Repeat " + command(peer) + ".");
        }
    }

    private List<String> linesOfTablesInUse(String verdict, Map<String, String> byTable) {
        return sealedTables.inUse().stream()
                .sorted()
                .flatMap(table -> Stream.ofNullable(byTable.get(table)))
                .map(what -> verdict + what + ".")
                .toList();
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
                    .filter(line -> switch (secret) {
                        case CLUSTER_SECRET, RECOVERY_SECRET -> true;
                        case AUTHORITY -> sealedTables.inUse().contains("remote-authorities");
                        case WEBHOOK_SECRETS -> sealedTables.inUse().contains("webhooks");
                    });
        }
        try {
            return service.get().replace(peer, cause).map(next -> REPLACED + secret.title() + ". " + next);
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
