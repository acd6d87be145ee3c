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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.RandomBytes;
import org.pinion.common.migration.InvitationLines;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.toolkit.credential.Creator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unexpired invitations of this peer, in a file that only its owner can read. A change is visible only once it is durable.
 * Each line is {@code ID KEY EXPIRES USED_BY STATE SECRETS CREATOR}, with a dash for nobody and for no secret, and without the creator for the
 * operator. Thread-safe; changes block on the disk.
 */
final class InvitationStore {
    static final int MAX_OPEN = 100;

    /** Used and void invitations are kept for a retry or for the reason of a refusal; beyond this number the oldest is dropped. */
    private static final int MAX_USED = 100;

    private static final int ID_BYTES = 4;
    private static final String NONE = "-";
    private static final String JOINED = "joined";
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.invitations");

    private final Path file;
    private final InstantSource clock;
    private final Secrets secrets;
    private volatile List<Entry> entries = List.of();

    /**
     * One invitation.
     *
     * @param id its public name, which is independent of the key
     * @param usedBy the only peer that it may still admit; null while it is open
     * @param joined whether that peer has run as a member, and so needs no retry
     * @param secrets the digests of the cluster secrets that existed at its creation
     */
    record Entry(
            String id,
            NetworkSecret key,
            Instant expires,
            @Nullable PeerId usedBy,
            boolean joined,
            Set<String> secrets,
            Creator creator) {
        private String line() {
            return String.join(
                            " ",
                            id,
                            HexFormat.of().formatHex(key.bytes()),
                            expires.toString(),
                            usedBy == null ? NONE : usedBy.toString(),
                            joined ? JOINED : NONE,
                            secrets.isEmpty() ? NONE : String.join(",", secrets))
                    + (creator.isOperator() ? "" : " " + creator.encode()) + "\n";
        }

        private static Entry parse(String line) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 6 && fields.length != 7) {
                throw new IllegalArgumentException("wrong number of fields");
            }
            PeerId usedBy = fields[3].equals(NONE) ? null : PeerId.parse(fields[3]);
            Set<String> secrets = fields[5].equals(NONE) ? Set.of() : Set.of(fields[5].split(",", -1));
            return new Entry(
                    fields[0],
                    NetworkSecret.ofHex(fields[1]),
                    Instant.parse(fields[2]),
                    usedBy,
                    !fields[4].equals(NONE),
                    secrets,
                    fields.length == 7 ? Creator.decode(fields[6]) : Creator.OPERATOR);
        }
    }

    /** Reads the file. If it is damaged, its invitations are void, because one of them may have been used. */
    InvitationStore(Path file, InstantSource clock, Secrets secrets) {
        this.file = file;
        this.clock = clock;
        this.secrets = secrets;
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            List<String> current = lines.stream()
                    .map(line -> InvitationLines.upgrade(line, secretDigests()))
                    .toList();
            List<Entry> read = current.stream().map(Entry::parse).toList();
            if (!current.equals(lines)) {
                // They are bound to the secrets of this start, also after a rotation and a restart.
                save(read);
            }
            entries = read;
        } catch (IOException | IllegalArgumentException | DateTimeException | ClusterException e) {
            LOG.warn(
                    "{} is damaged, or cannot be read or written, so the invitations in it are void; create new ones",
                    file);
        }
    }

    private Set<String> secretDigests() {
        return Stream.concat(secrets.clusterSecret().stream(), secrets.otherClusterSecrets().stream())
                .map(secret -> HexFormat.of().formatHex(Multihash.sha256(secret).digest()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the cluster has got a secret since an invitation was created, which that must not give away. */
    boolean predatesRotation(Entry entry) {
        return !entry.secrets().containsAll(secretDigests());
    }

    /** The invitations that would admit any peer now, oldest first. */
    List<Entry> open() {
        return unexpired().stream().filter(this::isOpen).toList();
    }

    private boolean isOpen(Entry entry) {
        return entry.usedBy() == null && !predatesRotation(entry);
    }

    /** The open, the used and the void invitations, oldest first. */
    List<Entry> unexpired() {
        Instant now = clock.instant();
        return entries.stream().filter(entry -> now.isBefore(entry.expires())).toList();
    }

    Optional<Entry> find(String id) {
        return unexpired().stream().filter(entry -> entry.id().equals(id)).findFirst();
    }

    synchronized Entry create(Duration lifetime, Creator creator) {
        List<Entry> next = new ArrayList<>(unexpired());
        List<Entry> used = next.stream().filter(entry -> !isOpen(entry)).toList();
        if (next.size() - used.size() >= MAX_OPEN) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "this peer has " + MAX_OPEN + " open invitations, which is the limit; revoke one with"
                            + " \"ipfs-cluster-ctl invitations rm ID\"");
        }
        next.removeAll(used.subList(0, Math.max(0, used.size() - MAX_USED)));
        String id;
        do {
            id = RandomBytes.hex(ID_BYTES);
        } while (find(id).isPresent());
        Instant expires = clock.instant().plus(lifetime).plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
        Entry entry = new Entry(
                id,
                NetworkSecret.of(RandomBytes.of(NetworkSecret.BYTES)),
                creator.limit(expires),
                null,
                false,
                secretDigests(),
                creator);
        next.add(entry);
        save(next);
        return entry;
    }

    /** Binds an invitation to a peer if it is open, and returns it as it was before; empty if it is expired or revoked. */
    synchronized Optional<Entry> use(String id, PeerId peer) {
        Optional<Entry> before = find(id);
        before.filter(this::isOpen)
                .ifPresent(open -> replace(
                        open, new Entry(id, open.key(), open.expires(), peer, false, open.secrets(), open.creator())));
        return before;
    }

    /** Ends the retries of the invitations whose peers have run as members. */
    synchronized void markJoined(Predicate<PeerId> hasJoined) {
        for (Entry entry : unexpired()) {
            PeerId peer = entry.usedBy();
            if (peer != null && !entry.joined() && hasJoined.test(peer)) {
                replace(
                        entry,
                        new Entry(
                                entry.id(),
                                entry.key(),
                                entry.expires(),
                                peer,
                                true,
                                entry.secrets(),
                                entry.creator()));
            }
        }
    }

    /** Whether a peer has used an invitation, and could use it again. Never blocks. */
    boolean awaits(PeerId peer) {
        return entries.stream().anyMatch(entry -> Objects.equals(entry.usedBy(), peer) && !entry.joined());
    }

    private void replace(Entry old, Entry changed) {
        save(unexpired().stream()
                .map(entry -> entry.equals(old) ? changed : entry)
                .toList());
    }

    /** Removes an invitation and returns it; empty if there is none. */
    synchronized Optional<Entry> revoke(String id) {
        Optional<Entry> revoked = find(id);
        if (revoked.isPresent()) {
            save(unexpired().stream().filter(entry -> !entry.id().equals(id)).toList());
        }
        return revoked;
    }

    private void save(List<Entry> next) {
        String text = next.stream().map(Entry::line).collect(Collectors.joining());
        try {
            DurableFiles.replacePrivately(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "cannot save " + file + ": " + e.getMessage() + "; check the peer's disk", e);
        }
        entries = List.copyOf(next);
    }
}
