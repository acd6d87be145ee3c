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
package org.pinion.buckets.api;

import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/**
 * A file, and what an API keeps with it.
 *
 * @param cid its root; it is pinned unless the file is empty
 * @param size its length in bytes
 * @param dagBytes the cumulative size of its blocks
 * @param etag its entity tag, without quotes
 * @param attributes metadata of at most 32 KiB, which buckets do not interpret
 * @param holders the peers that have or should get its blocks; they are not stored
 */
public record ObjectContent(
        Cid cid, long size, long dagBytes, String etag, Map<String, String> attributes, List<PeerId> holders) {
    /** The root of an empty file, as {@code add --cid-version 1} makes it. */
    public static final Cid EMPTY = Cid.v1(Cid.RAW, Multihash.sha256(new byte[0]));

    /** Copies the collections. */
    public ObjectContent {
        attributes = Map.copyOf(attributes);
        holders = List.copyOf(holders);
    }

    /** The same file with other metadata. */
    public ObjectContent withAttributes(Map<String, String> others) {
        return new ObjectContent(cid, size, dagBytes, etag, others, holders);
    }
}
