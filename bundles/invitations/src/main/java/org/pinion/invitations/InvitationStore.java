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
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unexpired invitations of this peer, in a file that only its owner can read. A change is visible only once it is durable.
 * Each line is {@code ID KEY EXPIRES USED_BY}, with a dash for nobody. Thread-safe; changes block on the disk.
 */
final class InvitationStore {
    static final int MAX_OPEN = 100;

    /** Used invitations are kept so that their peers can retry; beyond this number the oldest is dropped. */
    private static final int MAX_USED = 100;

    private static final int ID_BYTES = 4;
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.invitations");

    private final Path file;
    private final InstantSource clock;
    private volatile List<Entry> entries;

    /**
     * One invitation.
     *
     * @param id its public name, which is independent of the key
     * @param usedBy the only peer that it still admits; null while it is open
     */
    record Entry(
            String id,
            NetworkSecret key,
            Instant expires,
            @Nullable PeerId usedBy) {
        private String line() {
            return id + " " + HexFormat.of().formatHex(key.bytes()) + " " + expires + " "
                    + (usedBy == null ? "-" : usedBy) + "\n";
        }

        private static Entry parse(String line) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 4) {
                throw new IllegalArgumentException("wrong number of fields");
            }
            PeerId usedBy = fields[3].equals("-") ? null : PeerId.parse(fields[3]);
            return new Entry(fields[0], NetworkSecret.ofHex(fields[1]), Instant.parse(fields[2]), usedBy);
        }
    }

    /** Reads the file. If it is damaged, its invitations are void, because one of them may have been used. */
    InvitationStore(Path file, InstantSource clock) {
        this.file = file;
        this.clock = clock;
        entries = read(file);
    }

    private static List<Entry> read(Path file) {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream().map(Entry::parse).toList()
                    : List.of();
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            LOG.warn("{} is unreadable or damaged, so the invitations in it are void; create new ones", file);
            return List.of();
        }
    }

    /** The open and the used invitations, oldest first. */
    List<Entry> unexpired() {
        Instant now = clock.instant();
        return entries.stream().filter(entry -> now.isBefore(entry.expires())).toList();
    }

    Optional<Entry> find(String id) {
        return unexpired().stream().filter(entry -> entry.id().equals(id)).findFirst();
    }

    synchronized Entry create(Duration lifetime) {
        List<Entry> next = new ArrayList<>(unexpired());
        List<Entry> used = next.stream().filter(entry -> entry.usedBy() != null).toList();
        if (next.size() - used.size() >= MAX_OPEN) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "this peer has " + MAX_OPEN + " open invitations, which is the limit; revoke one with"
                            + " \"ipfs-cluster-ctl invitations rm ID\"");
        }
        next.removeAll(used.subList(0, Math.max(0, used.size() - MAX_USED)));
        String id;
        do {
            id = HexFormat.of().formatHex(random(ID_BYTES));
        } while (find(id).isPresent());
        Instant expires = clock.instant().plus(lifetime).plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
        Entry entry = new Entry(id, NetworkSecret.of(random(NetworkSecret.BYTES)), expires, null);
        next.add(entry);
        save(next);
        return entry;
    }

    private static byte[] random(int count) {
        byte[] bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /** Binds an invitation to a peer if it is open, and returns it as it was before; empty if it is expired or revoked. */
    synchronized Optional<Entry> use(String id, PeerId peer) {
        Optional<Entry> before = find(id);
        before.filter(entry -> entry.usedBy() == null).ifPresent(open -> {
            Entry used = new Entry(id, open.key(), open.expires(), peer);
            save(unexpired().stream()
                    .map(entry -> entry.equals(open) ? used : entry)
                    .toList());
        });
        return before;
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
