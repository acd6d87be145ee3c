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

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.invitations.InvitationStore.Entry;
import org.pinion.invitations.JoinResponse.Status;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.events.Event;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.Commits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the cluster's host accept the keys of the unexpired invitations, and serves the join protocol under them. Thread-safe. */
final class JoinServer implements HostListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.invitations");
    private static final int MAX_TASKS = 64;

    /** Timers follow the monotonic clock and expiry the wall clock, which may jump. */
    private static final Duration MAX_TIMER = Duration.ofMinutes(1);

    private final InvitationStore store;
    private final Admission admission;
    private final Creators creators;
    private final Commits commits;
    private final Part<Host> host;
    private final Consumer<Event> events;
    private final InstantSource clock;
    private final Job job;
    private final Workers workers;
    private final Map<String, Registration> keys = new HashMap<>();

    /** The invited peers that have connected with the cluster secret, until that is stored. */
    private final Set<PeerId> connected = ConcurrentHashMap.newKeySet();

    private @Nullable Host registeredAt;
    private Registration hostEvents = () -> {};
    private boolean closed;

    JoinServer(
            InvitationStore store,
            Admission admission,
            Part<Host> host,
            Consumer<Event> events,
            Parts parts,
            Executors executors) {
        this.store = store;
        this.admission = admission;
        creators = new Creators(parts);
        commits = new Commits(parts);
        this.host = host;
        this.events = events;
        clock = executors.clock();
        workers = executors.workers("invitations.join", 1, MAX_TASKS);
        job = Job.define("invitations.expiry", JobScope.EVERY_PEER, parts, executors)
                .build(run -> {
                    Next next = registerKeys();
                    store.markJoined(connected::contains);
                    connected.removeIf(peer -> !store.awaits(peer));
                    return next;
                });
        host.listen(job::retryNow);
        updateKeys();
    }

    /** Applies a change of the invitations before it returns. */
    void updateKeys() {
        registerKeys().delay().ifPresent(delay -> job.wake());
    }

    /** Returns when the next key expires. */
    private synchronized Next registerKeys() {
        Host current = closed ? null : host.now();
        List<Entry> entries = current == null ? List.of() : store.unexpired();
        boolean sameHost = Objects.equals(current, registeredAt);
        registeredAt = current;
        if (!sameHost) {
            hostEvents.close();
            hostEvents = current == null ? () -> {} : current.listen(this);
        }
        for (String id : List.copyOf(keys.keySet())) {
            if (!sameHost || entries.stream().noneMatch(entry -> entry.id().equals(id))) {
                Objects.requireNonNull(keys.remove(id)).close();
            }
        }
        if (current == null || entries.isEmpty()) {
            return Next.IDLE;
        }
        GuestAccess guests = current.guests().orElseThrow();
        Next next = Next.after(MAX_TIMER);
        for (Entry entry : entries) {
            keys.computeIfAbsent(
                    entry.id(), id -> guests.admit(entry.key(), JoinResponse.PROTOCOL, stream -> serve(id, stream)));
            next = next.orSooner(Next.at(entry.expires(), clock));
        }
        return next;
    }

    /** Guests are never identified. */
    @Override
    public void peerIdentified(PeerInfo info) {
        if (store.awaits(info.id())) {
            connected.add(info.id());
            job.wake();
        }
    }

    private void serve(String id, Stream stream) {
        workers.call("too many peers are joining", () -> respond(id, stream))
                .exceptionally(failure -> {
                    String reason = ClusterException.of(failure).getMessage();
                    LOG.warn("cannot admit {} with invitation {}: {}", stream.remotePeer(), id, reason);
                    return new JoinResponse(Status.FAILED, reason);
                })
                .thenCompose(response -> MessageWriter.write(stream, response.encode()))
                .whenComplete((sent, failure) -> stream.close());
    }

    private JoinResponse respond(String id, Stream stream) {
        PeerId peer = stream.remotePeer();
        if (!admission.invitedPeers().getOrDefault(peer, true)) {
            return new JoinResponse(
                    Status.REFUSED,
                    "the cluster has withdrawn its trust in this peer, and only \"ipfs-cluster-ctl peers trust " + peer
                            + "\" at a member gives it back");
        }
        Creator creator = store.find(id).map(Entry::creator).orElse(Creator.OPERATOR);
        if (!creator.isOperator()) {
            // The revocation may have been made at another peer. A lost majority must not prevent a replacement from
            // joining.
            commits.catchUpIfPossible();
            if (creators.hasEnded(creator, clock.instant())) {
                return new JoinResponse(Status.REFUSED, "the invitation has ended with the credential that created it");
            }
        }
        Entry before = store.use(id, peer).orElse(null);
        if (before == null) {
            return new JoinResponse(Status.REFUSED, "the invitation has expired or was revoked");
        }
        PeerId usedBy = before.usedBy();
        if (usedBy != null && !usedBy.equals(peer)) {
            LOG.warn(
                    "refused {} at {}: invitation {} was already used by {}",
                    peer,
                    stream.connection().remoteAddress(),
                    id,
                    usedBy);
            return new JoinResponse(Status.REFUSED, "the invitation was already used by the peer " + usedBy);
        }
        if (store.predatesRotation(before)) {
            return new JoinResponse(
                    Status.REFUSED,
                    "the invitation is void, because the cluster secret was rotated after its creation");
        }
        if (before.joined() || connected.contains(peer)) {
            return new JoinResponse(
                    Status.REFUSED, "the invitation was already used by this peer, which has joined since");
        }
        String template = admission.admit(peer);
        String message = "invitation " + id + " admitted " + peer + " at "
                + stream.connection().remoteAddress();
        LOG.info("{}", message);
        events.accept(new Event("invitation.used", Map.of("id", id, "peer", peer, "message", message)));
        return new JoinResponse(Status.ADMITTED, template);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            registerKeys();
        }
        workers.close();
    }
}
