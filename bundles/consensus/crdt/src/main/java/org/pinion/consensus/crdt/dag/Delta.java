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
package org.pinion.consensus.crdt.dag;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The changes that one DAG node carries.
 *
 * @param elements the keys that are set; their IDs are empty or hold a {@link Lineage}
 * @param tombstones the elements of other nodes that are removed; their values are empty except in a retraction and in compaction
 * @param priority the node's height in the DAG, starting at 1; unsigned
 */
public record Delta(List<Element> elements, List<Element> tombstones, long priority) {
    public Delta {
        elements = List.copyOf(elements);
        tombstones = List.copyOf(tombstones);
    }

    public boolean isEmpty() {
        return elements.isEmpty() && tombstones.isEmpty();
    }

    /** The keys that this delta sets or removes. */
    public Set<SetKey> keys() {
        return Stream.concat(elements.stream(), tombstones.stream())
                .map(element -> SetKey.of(element.key()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * One entry of a delta.
     *
     * @param key the key, with a leading slash
     * @param id {@code "/" base32(multihash)} of the node that set it, or a put's lineage
     * @param value the value that the key is set to, or empty
     */
    public record Element(String key, String id, byte[] value) {
        private static final byte[] NO_VALUE = {};
        private static final byte[] RETRACTION = {1};

        public static Element put(SetKey key, byte[] value) {
            return new Element(key.text(), "", value);
        }

        public static Element put(SetKey key, byte[] value, Lineage lineage) {
            return new Element(key.text(), lineage.id(), value);
        }

        public static Element tombstone(SetKey key, Multihash block) {
            return new Element(key.text(), "/" + Multibase.base32Upper(block.bytes()), NO_VALUE);
        }

        /** Returns a tombstone for an amendment that has outlived an unpin. Its value tells it from one of compaction. */
        public static Element retraction(SetKey key, Multihash block) {
            return new Element(key.text(), tombstone(key, block).id, RETRACTION);
        }

        /** Returns a tombstone for an element that a later one supersedes. Its value is the fingerprint of that one. */
        public static Element superseded(SetKey key, Multihash block, Multihash successor) {
            return new Element(
                    key.text(),
                    tombstone(key, block).id,
                    ByteBuffer.allocate(Long.BYTES)
                            .putLong(Lineage.fingerprint(successor))
                            .array());
        }

        /** Returns true if this tombstone names that node's element as the successor. */
        public boolean isSupersededBy(Multihash block) {
            return value.length == Long.BYTES && ByteBuffer.wrap(value).getLong() == Lineage.fingerprint(block);
        }

        public boolean isRetraction() {
            return Arrays.equals(value, RETRACTION);
        }

        /** Returns the node that a tombstone refers to, or null if its ID is malformed and can match no element. */
        public @Nullable Multihash block() {
            if (!id.startsWith("/")) {
                return null;
            }
            try {
                return Multihash.ofBytes(Multibase.base32Upper(id.substring(1)));
            } catch (IllegalArgumentException e) {
                return null;
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Element that
                    && key.equals(that.key)
                    && id.equals(that.id)
                    && Arrays.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * key.hashCode() + id.hashCode()) + Arrays.hashCode(value);
        }
    }
}
