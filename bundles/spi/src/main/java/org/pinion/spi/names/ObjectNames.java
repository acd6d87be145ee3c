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
package org.pinion.spi.names;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;

/**
 * Registered as a service, it makes {@code BUCKET/KEY} a {@linkplain ContentResolver reference} to content. Followers can read the pin set, so
 * these names are never in it. A bucket that the caller may not read is treated as if it did not exist. Any thread that may block.
 */
public interface ObjectNames {

    /** Marks a reference as the name of an object. */
    String SCHEME = "s3://";

    /** The content of an empty object, which has no pin. This CID contains its block, so every peer can read it. */
    Cid EMPTY = Cid.v1(Cid.RAW, Multihash.identity(new byte[0]));

    /** Whether this peer's records have such a bucket. It asks no other peer, because every name of a pin is checked with it. */
    boolean hasBucket(Caller caller, String bucket);

    /**
     * The object with a key, after every acknowledged write. Any text is accepted.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} without a majority of the members
     */
    Optional<Entry> find(Caller caller, String bucket, String key);

    /**
     * The objects and folders directly below a prefix, in the order of their keys. It reads and fails as {@link #find} does.
     *
     * @param prefix empty, or with a slash at its end
     * @param after the key behind which the listing begins; empty for the beginning
     * @return empty if there is no such bucket
     */
    Optional<Cursor<Entry>> list(Caller caller, String bucket, String prefix, String after);

    /** The objects whose {@linkplain Entry#name names} begin with a text, by this peer's records. */
    Cursor<Entry> startingWith(Caller caller, String text);

    /** The objects that have a CID, by this peer's records. */
    Cursor<Entry> withCid(Caller caller, Cid cid);

    /**
     * An object or a folder.
     *
     * @param key that of a folder ends with a slash
     * @param cid null for a folder
     * @param modified null for a folder
     */
    record Entry(
            String bucket,
            String key,
            @Nullable Cid cid,
            long bytes,
            @Nullable Instant modified) {

        /** {@code BUCKET/KEY}. */
        public String name() {
            return bucket + "/" + key;
        }
    }
}
