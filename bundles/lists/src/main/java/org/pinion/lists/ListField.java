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
package org.pinion.lists;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a column heading or a JSON key means. Case, blanks and punctuation in it are ignored. */
enum ListField {
    /** In the order of preference, for a record that has several of them. */
    CID(
            "cid ipfscid cidv1 cidv0 rootcid contentcid datacid contentid contentidentifier ipfshash ipfspinhash pinhash cids"
                    + " hash hashes multihash root ipfs ipfsurl ipfsuri ipfslink ipfspath gatewayurl url uri link path"),
    NAME("name pinname filename title label"),
    TYPE("type pintype"),
    MODE("mode"),
    REPLICATION("replication replicationfactor"),
    REPLICATION_MIN("replicationfactormin replicationmin"),
    REPLICATION_MAX("replicationfactormax replicationmax"),
    SHARD_SIZE("shardsize"),
    USER_ALLOCATIONS("userallocations"),
    EXPIRE_AT("expireat expires"),
    EXPIRE_IN("expirein"),
    METADATA("metadata meta keyvalues"),
    PIN_UPDATE("pinupdate"),
    ORIGINS("origins"),
    /** When a pinning service removed the pin. */
    UNPINNED_AT("dateunpinned unpinnedat"),
    STATUS("status"),
    /** IDs of peers and requests, which can have the form of a CID. */
    FOREIGN_ID("allocations delegates peer peers peerid peermap ipfspeerid requestid"),
    /** A column of Pinion's export that the cluster decides itself. */
    DERIVED("created");

    /**
     * A heading that is known.
     *
     * @param rank 0 for the field's own name, and higher for other names
     */
    record Heading(ListField field, int rank) {}

    private static final Map<String, Heading> HEADINGS = headings();

    private final String names;

    ListField(String names) {
        this.names = names;
    }

    private static Map<String, Heading> headings() {
        Map<String, Heading> all = new HashMap<>();
        for (ListField field : values()) {
            String[] names = field.names.split(" ", -1);
            for (int rank = 0; rank < names.length; rank++) {
                all.put(names[rank], new Heading(field, rank));
            }
        }
        return all;
    }

    /** The meaning of a heading or key; null if it has none. */
    static @Nullable Heading of(String text) {
        Heading exact = HEADINGS.get(text);
        return exact != null ? exact : HEADINGS.get(normalize(text));
    }

    /** The letters and digits of a heading or key, in lower case. */
    static String normalize(String text) {
        StringBuilder key = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            if (Character.isLetterOrDigit(text.charAt(i))) {
                key.append(Character.toLowerCase(text.charAt(i)));
            }
        }
        return key.toString();
    }

    /** Whether a heading or key names this field. */
    boolean isNamedBy(String text) {
        Heading heading = of(text);
        return heading != null && heading.field() == this;
    }
}
