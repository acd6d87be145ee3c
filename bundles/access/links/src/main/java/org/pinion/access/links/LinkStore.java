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
package org.pinion.access.links;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Users;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Links and their revocations in the cluster records. A revocation is a record of its own, so no order of concurrent writes and no
 * restore revives a link. Any thread; reads and writes block.
 */
final class LinkStore {
    /** By the link's ID. An unreadable one grants nothing. */
    private static final Table<LinkRow> LINKS = Table.of("links", RowCodec.json(LinkRow.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
            .skipUnreadable();

    /** By the link's ID. Only the presence of a key counts; the value is the link's expiry, after which the row can go. */
    private static final Table<Instant> REVOCATIONS = Table.of(
                    "link-revocations", RowCodec.<Instant>text(Instant::toString, (key, text) -> Instant.parse(text)))
            .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true))
            .skipUnreadable();

    final TableRows<LinkRow> links;
    final TableRows<Instant> revocations;
    private final Part<Users> users;

    LinkStore(Parts parts) {
        links = LINKS.open(parts);
        revocations = REVOCATIONS.open(parts);
        users = parts.of(Users.class);
    }

    /** A row that was copied under another key would escape its revocation. */
    Optional<LinkRow> find(String id) {
        return links.get(id).filter(link -> link.id().equals(id));
    }

    /** The rows of all links, including those that have ended. */
    List<LinkRow> all() {
        List<LinkRow> all = new ArrayList<>();
        links.scan("").forEach(all::add);
        return all;
    }

    void revoke(LinkRow link) {
        revocations.put(link.id(), link.expires());
    }

    /** Whether it was revoked, or has ended with its user. Fails while that is unknown. */
    boolean isRevoked(LinkRow link) {
        LinkRow.Owner owner = link.owner();
        return revocations.contains(link.id()) || (owner != null && owner.hasEnded(users.get()));
    }

    boolean isValid(LinkRow link, Instant now) {
        return now.isBefore(link.expires()) && !isRevoked(link);
    }

    /** The owner of a caller's new links; null for an operator. */
    LinkRow.@Nullable Owner ownerFor(Caller caller) {
        if (caller.kind() == Caller.Kind.OPERATOR) {
            return null;
        }
        String user = caller.user();
        Users known = users.get();
        // Read first: after a removal during this request, the link must not belong to the name's next user.
        int generation = known.generation(user);
        if (known.wasRemoved(user)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "the user " + user + " was removed and cannot share; ask an administrator");
        }
        return new LinkRow.Owner(user, generation, known.exists(user));
    }
}
