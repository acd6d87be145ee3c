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
package org.pinion.cluster.joining;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordSync;
import org.pinion.spi.start.internal.StartProgress;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a peer with an empty store closed and unready until it has founded a cluster, or a member's records are in force. Any thread.
 *
 * @spec bundles/cluster/README.md "Closed until joined"
 */
final class JoinJob implements JoinState, ProblemSource {
    private static final SingleRow<byte[]> JOINED =
            SingleRow.source(Space.META, JOINED_ROW, ColumnCodec.EMPTY, "this store has joined or founded a cluster");

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Table<String> POLICY = Table.of(ClusterPolicy.TABLE, RowCodec.TEXT);
    private static final Backoff POLL = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final int POLLS_PER_DELAY = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final String APPLYING =
            "this peer is joining its cluster and applies its policy; try again when it is ready";
    private static final String ALONE =
            "this peer is joining its cluster and has not reached a member yet. If that lasts, start it with"
                    + " --bootstrap and the address of a running member. If no member is left, stop it and run \"ipfs-cluster-service state import\","
                    + " or create the empty file pinion/founder in its folder and start it without --bootstrap";

    private final LocalPeer peer;
    private final Part<ClusterConfig> config;
    private final Part<Datastore> datastore;
    private final Part<RecordSync> sync;
    private final JoinFiles files;
    private final NamedPeers named;
    private final TrustAdoption adoption;
    private final AuthenticationRecordJob authentication;
    private final LastingProblem problem;
    private final Job job;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private volatile String reason = OPENING;
    private volatile boolean awaitsMember;
    private volatile Set<PeerId> foundsWith = Set.of();
    private final AtomicInteger polls = new AtomicInteger();

    JoinJob(
            LocalPeer peer,
            JoinFiles files,
            NamedPeers named,
            TrustAdoption adoption,
            AuthenticationRecordJob authentication) {
        this.peer = peer;
        this.files = files;
        this.named = named;
        this.adoption = adoption;
        this.authentication = authentication;
        config = peer.part(ClusterConfig.class);
        datastore = peer.part(Datastore.class);
        sync = peer.part(RecordSync.class);
        problem = new LastingProblem(ProblemCodes.NOT_JOINED, PATIENCE, peer.executors());
        new Queries(peer.parts())
                .answer(
                        MemberProbe.STATE,
                        (caller, request) -> new MemberProbe.State(joined.isDone(), List.copyOf(foundsWith)));
        job = peer.job("peers.join", JobScope.EVERY_PEER)
                .needs(config)
                .backoff(POLL)
                .build(run -> step());
    }

    void start() {
        datastore.listen(job::retryNow);
        job.wake();
    }

    void peerIdentified() {
        if (!joined.isDone() || awaitsMember) {
            polls.set(0);
            job.wake();
        }
    }

    @Override
    public Optional<String> waiting() {
        return joined.isDone() ? Optional.empty() : Optional.of(reason);
    }

    @Override
    public CompletionStage<Void> joined() {
        return joined.minimalCompletionStage();
    }

    private Next step() throws IOException {
        if (joined.isDone()) {
            return endFirstStart();
        }
        boolean mayFound = files.founder().allowsFounding();
        if (mayFound) {
            adoption.firstStart();
        }
        if (config.get().joining().closedUntilJoined()) {
            Datastore store = datastore.now();
            if (store == null) {
                return Next.IDLE;
            }
            if (!JOINED.exists(store)) {
                if (!join(IMPORTED.exists(store), mayFound)) {
                    return Next.after(POLL.after(1 + polls.incrementAndGet() / POLLS_PER_DELAY));
                }
                store.write(new WriteBatch(Purpose.MAKING_ROOM).mark(JOINED), Datastore.Durability.SYNC);
            }
        }
        Next next = endFirstStart();
        joined.complete(null);
        return next;
    }

    /** A founder has to run alone, but the peers that it names may have a cluster with users, into which its pins would merge. */
    private Next endFirstStart() throws IOException {
        Next next = endFounding();
        awaitsMember = files.awaitsMember()
                && !config.get().settings().followerMode()
                && named.namesOthers()
                && !(new MemberProbe(peer).hasRecords() && applyRecords());
        if (awaitsMember) {
            return Next.after(POLL.after(1 + polls.incrementAndGet() / POLLS_PER_DELAY));
        }
        files.endWaitForMember();
        return next;
    }

    private Next endFounding() throws IOException {
        if (peer.part(Consensus.class).now() == null) {
            return Next.after(POLL.after(1 + polls.incrementAndGet() / POLLS_PER_DELAY));
        }
        files.founder().delete();
        return Next.IDLE;
    }

    private boolean join(boolean imported, boolean mayFound) throws IOException {
        if (imported) {
            return applyRecords();
        }
        Optional<Set<PeerId>> bootstrap = mayFound ? named.bootstrap() : Optional.empty();
        if (bootstrap.filter(Set::isEmpty).isPresent()) {
            return true;
        }
        foundsWith = bootstrap.orElse(Set.of());
        if (reason.equals(OPENING)) {
            LOG.info("joining: the APIs stay closed until this peer has the records of a member");
            reason = ALONE;
        }
        trustKnownMembers();
        MemberProbe probe = new MemberProbe(peer);
        if (probe.hasRecords() || probe.foundTogether(foundsWith)) {
            return applyRecords();
        }
        reason = obstacle();
        return false;
    }

    /** The secret alone is not enough: only the records would say whether followers have it. */
    private void trustKnownMembers() throws IOException {
        RecordSync records = sync.now();
        TrustPolicy trust = peer.part(TrustPolicy.class).now();
        if (trust != null && (records != null || trust instanceof Quorum)) {
            files.trusted().forEach(trust::trust);
            if (config.get().joining().admitsBySecret()) {
                named.contacts().forEach(trust::trust);
            }
            Optional.ofNullable(records).ifPresent(RecordSync::trustChanged);
        }
    }

    /** The bundles that read the tokens and the policy start after this one. */
    private boolean applyRecords() {
        reason = APPLYING;
        StartProgress start = peer.part(StartProgress.class).now();
        if (start != null && !start.pending().isEmpty()) {
            polls.set(0);
            return false;
        }
        authentication.apply();
        peer.part(ClusterPrivacy.class).get().catchUp();
        if (!POLICY.open(peer.parts()).isEmpty()) {
            peer.part(ClusterPolicy.class).get().catchUp();
        }
        LOG.info("joined: the cluster's records are in force");
        return true;
    }

    /** A wrong setting comes first, because neither trust nor founding a cluster would help against it. */
    private String obstacle() {
        NamedCluster cluster = peer.part(NamedCluster.class).now();
        Host host = peer.host().now();
        Set<PeerId> contacts = new TreeSet<>(named.contacts());
        named.bootstrap().ifPresent(contacts::addAll);
        for (PeerId contact : contacts) {
            if (cluster != null && cluster.affiliation(contact) == NamedCluster.Affiliation.OTHER) {
                return "this peer cannot join, because " + contact
                        + " has another consensus.crdt.cluster_name than its own, \"" + cluster.name()
                        + "\"; copy that setting from a member, and restart this peer";
            }
            if (host != null
                    && NetworkException.isSecretDiffers(
                            host.lastFailure(contact).orElse(null))) {
                return "this peer cannot join, because " + contact
                        + " has another cluster.secret; copy that setting from a member, and restart this peer";
            }
        }
        return isRefused() ? refusal() : ALONE;
    }

    private boolean isRefused() {
        RecordSync records = sync.now();
        return records != null && records.isRefused();
    }

    private String refusal() {
        return "the cluster has not admitted this peer. If that lasts, run \"ipfs-cluster-ctl peers trust " + peer.id()
                + "\" on a member, or join with an invitation (\"ipfs-cluster-ctl peers invite\")";
    }

    @Override
    public List<Problem> problems() {
        if (!joined.isDone()) {
            return problem.look(reason.equals(OPENING) || reason.equals(APPLYING) ? null : reason);
        }
        ClusterConfig now = config.now();
        return problem.look(now != null && now.joining().closedUntilJoined() && isRefused() ? refusal() : null);
    }
}
