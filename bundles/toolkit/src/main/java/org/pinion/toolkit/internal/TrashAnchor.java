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
package org.pinion.toolkit.internal;

import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * An IPFS node has one pin for each CID. When a later pin needs that one narrowed or removed, the trash keeps its copy by the recursive pin of an
 * anchor: an inline block that links to the root. Pure.
 *
 * @spec bundles/pintracker/README.md "Copies in the trash"
 */
public final class TrashAnchor {
    private static final String LINK = "trash";

    private TrashAnchor() {}

    /** The pin of the anchor of some content. */
    public static Pin of(Cid root) {
        return Pin.of(Cid.v1(Cid.DAG_CBOR, Multihash.identity(DagCbor.encode(Map.of(LINK, root)))), PinOptions.NONE);
    }

    /** The root that a CID is the anchor of; empty if it is no anchor. */
    public static Optional<Cid> rootOf(Cid cid) {
        if (cid.codec() != Cid.DAG_CBOR || cid.multihash().code() != Multihash.IDENTITY) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(
                            DagCbor.decodeLinks(cid.multihash().digest()).get(LINK))
                    .filter(root -> of(root).cid().equals(cid));
        } catch (IllegalArgumentException otherContent) {
            return Optional.empty();
        }
    }
}
