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
package org.pinion.consensus.crdt.support;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.Datastore;

/**
 * The rows of {@link TrustRecord#REMOVALS_TABLE}.
 *
 * @param accepted for each removed peer, the heads that the removing peers had
 * @param digest equal on the peers that have the same rows
 */
public record Removals(Map<PeerId, Set<Multihash>> accepted, String digest) {
    /** Keeps a row within the limit of a record. The changes below further heads count as not accepted. */
    private static final int MAX_HEADS = 512;

    private static final int DIGEST_BYTES = 8;

    /** Blocks on the disk. */
    public static Removals read(Datastore store) {
        Map<PeerId, Set<Multihash>> accepted = new TreeMap<>();
        StringBuilder keys = new StringBuilder();
        RecordRows.records(store, TrustRecord.REMOVALS_TABLE, "").forEach(row -> {
            keys.append(row.key()).append('\n');
            TrustRecord.ofRemoval(row.key())
                    .ifPresent(removal -> accepted.computeIfAbsent(removal.peer(), none -> new HashSet<>())
                            .addAll(decodeHeads(new String(row.value(), StandardCharsets.UTF_8))));
        });
        byte[] hash = Multihash.sha256(keys.toString().getBytes(StandardCharsets.UTF_8))
                .bytes();
        return new Removals(accepted, HexFormat.of().formatHex(hash, hash.length - DIGEST_BYTES, hash.length));
    }

    /** The value of a row. */
    public static String encodeHeads(List<Cid> heads) {
        return heads.stream().limit(MAX_HEADS).map(Cid::toString).collect(Collectors.joining(" "));
    }

    /** A value that cannot be read accepts nothing, which at worst brings unpinned content back. */
    public static List<Multihash> decodeHeads(String value) {
        try {
            return Stream.of(value.split(" ", -1))
                    .map(head -> Cid.parse(head).multihash())
                    .toList();
        } catch (IllegalArgumentException unreadable) {
            return List.of();
        }
    }
}
