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
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Credential;
import org.pinion.toolkit.credential.CredentialKind;
import org.pinion.toolkit.credential.CredentialOwner;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/**
 * The record of a share link. Only a renewal writes it again, and it has no secret.
 *
 * @param owner null if an operator has created the link
 * @param source the path from a pin's root that led to {@code cid}
 * @param key the ID of the key that signs it
 * @param creator null if an operator has created the link
 */
record LinkRow(
        String id,
        @DocumentField(optional = true) @Nullable CredentialOwner owner,
        Cid cid,
        String source,
        String label,
        Instant created,
        Instant expires,
        String key,
        @DocumentField(optional = true) @Nullable Creator creator) {
    /** An unreadable row grants nothing. */
    static final CredentialKind<LinkRow> KIND = CredentialKind.of(
            Table.of("links", RowCodec.json(LinkRow.class))
                    .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
                    .skipUnreadable(),
            "link-revocations",
            link -> new Credential(
                    link.id,
                    link.owner,
                    link.expires,
                    null,
                    link.creator == null ? List.of() : link.creator.revocations()));

    /** Empty for an operator. */
    String user() {
        return owner == null ? "" : owner.user();
    }

    /** The link with another URL, which ends with the one who gets it too. */
    LinkRow renewed(String newKey, Creator renewer) {
        Creator both = creator == null ? renewer : creator.and(renewer);
        return new LinkRow(id, owner, cid, source, label, created, expires, newKey, both.isOperator() ? null : both);
    }

    /** The pin in which the content was found. */
    Cid root() {
        return IpfsPath.parse(source).root();
    }

    /** The fields that the secret signs, which are all of them. Links that have been sent depend on this list. */
    List<String> signedFields() {
        Stream<String> always = Stream.of(
                id,
                user(),
                owner == null ? "" : owner.generation() + (owner.added() ? "+" : ""),
                cid.toString(),
                source,
                label,
                Long.toString(created.getEpochSecond()),
                Long.toString(expires.getEpochSecond()),
                key);
        return Stream.concat(always, Stream.ofNullable(creator).map(Creator::encode))
                .toList();
    }
}
