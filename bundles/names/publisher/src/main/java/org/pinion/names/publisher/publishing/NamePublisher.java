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
package org.pinion.names.publisher.publishing;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.OptionalLong;
import org.pinion.common.KeyedLock;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameHead;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionDetails;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.publisher.keys.KeySealer;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.records.RecordCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches and removes the names of the cluster, and manages their keys. Thread-safe; blocks. */
public final class NamePublisher {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");

    /** All names share one lock, because an imported key is compared with the keys of all of them. */
    private static final String NAMES = "a name";

    private final PeerId self;
    private final NameStore store;
    private final KeySealer secrets;
    private final PublishingPeers peers;
    private final RecordSigner signer;
    private final Executors executors;
    private final InstantSource clock;
    private final KeyedLock<String> lock = new KeyedLock<>();
    private final EventLog events;

    /** Publishes as the peer {@code self}. */
    public NamePublisher(
            PeerId self,
            NameStore store,
            KeySealer secrets,
            PublishingPeers peers,
            RecordSigner signer,
            Executors executors,
            EventLog events) {
        this.self = self;
        this.store = store;
        this.secrets = secrets;
        this.peers = peers;
        this.signer = signer;
        this.executors = executors;
        clock = executors.clock();
        this.events = events;
    }

    /** Fails unless this peer or another one can sign a new version. */
    void checkCanSign(String name) {
        signer.checkCanSign(store.get(name));
    }

    /**
     * Makes replicated content the live version, with one write.
     *
     * @param origin the origin of the version that a rollback restores; empty otherwise
     */
    NameStore.Appended switchTo(Publication.Request request, PublishAttempt attempt, int copies, VersionNotes notes) {
        String name = request.name();
        OptionalLong origin = request.origin();
        VersionPolicy policy = attempt.policy().writtenBy(store.catchUp());
        lock.run(NAMES, () -> generateKeyIfMissing(name));
        // Every version must outlive this peer, also if a member has only just joined.
        peers.survey();
        NameStore.Appended appended = lock.call(NAMES, () -> {
            request.start().checkNotOvertaken(store.read(name), attempt.cid());
            return append(name, attempt, policy, origin, request.options(), copies, notes, request.inspects());
        });
        announce(
                "name.switched",
                name,
                name + (origin.isPresent() ? " was rolled back to " : " points to ") + attempt.cid());
        return appended;
    }

    private void generateKeyIfMissing(String name) {
        if (!store.get(name).keys().isEmpty()) {
            return;
        }
        PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        store.put(name, new NameKey(PeerId.of(key), clock.instant(), false, 0, secrets.seal(key)));
    }

    private NameStore.Appended append(
            String name,
            PublishAttempt attempt,
            VersionPolicy policy,
            OptionalLong origin,
            NameOptions options,
            int copies,
            VersionNotes notes,
            boolean comparesSize) {
        VersionHistory history = store.read(name);
        long sequence = history.nextSequence(clock.instant(), self);
        NameVersion version = history.complete(attempt.succeeded(sequence, origin.orElse(sequence), clock.instant())
                .withPolicy(policy)
                .withDetails(new VersionDetails(history.nextNumber(), options, copies))
                .withNotes(notes));
        NameVersion signed = signer.signAll(history, version);
        return comparesSize ? store.append(name, signed, attempt) : store.appendUnchecked(name, signed, attempt);
    }

    /** Publishes the live content again with a higher sequence, which supersedes every other record of the name's keys. */
    void supersede(String name) {
        lock.run(NAMES, () -> appendLiveAgain(name));
    }

    private void appendLiveAgain(String name) {
        store.get(name).live().ifPresent(live -> {
            Instant now = clock.instant();
            PublishAttempt again = PublishAttempt.start(
                            executors.random(), live.cid(), now, now, live.author(), live.policy(), live.source())
                    .ownedBy(live.owner());
            VersionPolicy policy =
                    live.policy().withInheritance(Inheritance.ALL).writtenBy(store.catchUp());
            VersionDetails details = store.get(name).details(live);
            append(
                    name,
                    again,
                    policy,
                    OptionalLong.of(live.origin()),
                    details.options(),
                    details.copies(),
                    live.notes(),
                    /* comparesSize= */ false);
        });
    }

    /** What the operator has to do so that a name outlives this peer and, after its first version, the cluster; otherwise empty. */
    public String keyAdvice(String name) {
        VersionHistory history = store.get(name);
        String recovery =
                "To restore " + name + " from a backup, keep the output of \"ipfs-cluster-ctl secrets recovery\".";
        if (history.keys().stream().noneMatch(peers.onlyHere())) {
            return history.allVersions().size() == 1 ? recovery : "";
        }
        return peers.sharingRemedy()
                        .map(remedy -> "Warning: this peer has the only key, so no other peer can republish " + name
                                + "; " + remedy + ". ")
                        .orElse("This peer has the only key. ")
                + recovery;
    }

    /** Ends all versions of a name. Its keys stay, so that publishing it again gives the same address. */
    public void remove(String name) {
        lock.run(NAMES, () -> {
            VersionHistory history = store.get(name);
            NameVersion live = history.live().orElseThrow(() -> unknown(name));
            store.change(name)
                    .put(new NameHead(
                            history.nextSequence(clock.instant(), self), false, clock.instant(), live.policy()))
                    .commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
            announce("name.removed", name, name + " was removed");
        });
    }

    /** Ends the kept version with some content. The live one is refused, because the signed records point to it. */
    public void release(String name, Cid content) {
        lock.run(NAMES, () -> {
            VersionHistory history = store.read(name);
            NameVersion kept = history.keptVersions().stream()
                    .filter(version -> version.cid().equals(content))
                    .findFirst()
                    .orElseThrow(() ->
                            new ClusterException(ErrorCode.NOT_FOUND, name + " has released " + content + " already"));
            if (history.live().filter(kept::equals).isPresent()) {
                throw new HttpStatusException(
                        409,
                        content + " is the live version of " + name + "; run \"versions rollback " + name
                                + "\" first, or take the site offline with \"names rm " + name + "\"");
            }
            store.change(name)
                    .end(kept.id(), clock.instant(), true)
                    .commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
        });
    }

    /**
     * Makes a key the primary one of a name, which need not exist yet.
     *
     * @param lastSequence the highest sequence that was signed with the key
     */
    public NameKey importKey(String name, PrivateKey key, long lastSequence) {
        NameKey imported = lock.call(NAMES, () -> addKey(name, key, lastSequence));
        peers.survey();
        announce("name.key.imported", name, name + " has the address " + imported.path());
        return imported;
    }

    private NameKey addKey(String name, PrivateKey key, long lastSequence) {
        PeerId ipnsName = PeerId.of(key);
        long last = lastSequence;
        for (VersionHistory other : store.all()) {
            for (NameKey known : other.keys()) {
                if (known.ipnsName().equals(ipnsName)) {
                    if (!other.name().equals(name)) {
                        throw new HttpStatusException(
                                409, "that key belongs to the name " + other.name() + "; a key can sign only one name");
                    }
                    last = Math.max(last, known.lastSequence());
                }
            }
        }
        NameKey imported = new NameKey(ipnsName, clock.instant(), true, last, secrets.seal(key));
        store.put(name, imported);
        appendLiveAgain(name);
        return imported;
    }

    /** The primary key of a name. */
    public PrivateKey exportKey(String name) {
        NameKey key = store.get(name).keys().stream().findFirst().orElseThrow(() -> unknown(name));
        PrivateKey opened = secrets.open(key)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.FORBIDDEN,
                        "this peer cannot decrypt the key of " + name + "; ask the peer that first published it"));
        announce("name.key.exported", name, "the key of " + name + " was exported");
        return opened;
    }

    /** Deletes the keys of a name that has no versions. */
    public void deleteKeys(String name) {
        lock.run(NAMES, () -> {
            VersionHistory history = store.get(name);
            if (history.keys().isEmpty()) {
                throw unknown(name);
            }
            if (history.live().isPresent() || !history.running(clock.instant()).isEmpty()) {
                throw new HttpStatusException(
                        409, name + " is published; remove it first with \"names rm " + name + "\"");
            }
            NameChanges changes = store.change(name);
            history.keys().forEach(changes::delete);
            changes.commit(RecordCommit.Durability.LOCAL);
            announce("name.key.deleted", name, "the key of " + name + " was deleted");
        });
    }

    /** The failure for a name that does not exist. A released ctl tells it from a missing route by the spelling {@code name}. */
    public static ClusterException unknown(String name) {
        return new ClusterException(
                ErrorCode.NOT_FOUND, "the cluster does not publish " + name + "; \"names ls\" lists its names");
    }

    private void announce(String type, String name, String message) {
        LOG.info(message);
        events.publish(new Event(type, Map.of("name", name, "message", message)));
    }
}
