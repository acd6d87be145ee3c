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
import org.jspecify.annotations.Nullable;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/**
 * Says what a link's content comes from. The record of the link itself is signed, and therefore never changes.
 *
 * @param link the link's ID, which is also that of its claim
 * @param user the link's user; empty for an operator
 * @param expires the link's expiry
 * @param kept the pin that the link claims: the shared content, or the root if that is sharded or pinned directly
 * @param root the pin in which the content was found
 * @param origin the claim on that pin which the link follows; null if it is the operator's, or that of an owner which is no claim
 * @param bytes what counts against the quota until the kept pin has been measured
 */
record LinkSource(
        String link,
        String user,
        Instant expires,
        Cid kept,
        Cid root,
        @DocumentField(optional = true) @Nullable Origin origin,
        long bytes,
        @DocumentField(optional = true) boolean released,
        @DocumentField(optional = true) boolean ended) {

    /** A link whose row is unreadable or missing gets a new one. */
    static final Table<LinkSource> TABLE = Table.of("link-sources", RowCodec.json(LinkSource.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
            .skipUnreadable();

    /**
     * A claim.
     *
     * @param replaceable whether a newer claim of its label takes its place, as with versions and objects
     */
    record Origin(String kind, String id, Cid cid, String user, String label, boolean replaceable) {

        OwnerId owner() {
            return new OwnerId(kind, id);
        }

        ClaimSelector place() {
            return new ClaimSelector(user, label, false);
        }
    }

    /** The rows of a user stand together, because every upload asks for their bytes. */
    static String key(String user, String link) {
        return UrlText.encode(user) + "/" + link;
    }

    String key() {
        return key(user, link);
    }

    OwnerId claim() {
        return new OwnerId(OwnerMarks.LINK, link);
    }

    LinkSource following(@Nullable Origin other) {
        return new LinkSource(link, user, expires, kept, root, other, bytes, false, false);
    }

    /** A link may last longer than the ledger keeps the end of a claim. */
    LinkSource asReleased() {
        return new LinkSource(link, user, expires, kept, root, origin, bytes, true, false);
    }

    /** The link is revoked too; this only explains why. */
    LinkSource asEnded() {
        return new LinkSource(link, user, expires, kept, root, origin, bytes, released, true);
    }
}
