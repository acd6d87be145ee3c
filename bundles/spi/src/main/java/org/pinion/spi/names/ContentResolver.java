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

import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;

/**
 * Resolves a reference to content: a CID, an IPFS path, an {@code ipfs://}, {@code ipns://} or gateway URL, the name of a pin, or
 * the name of a site, which means its live version. A path may follow each of them. {@code BUCKET/KEY} and {@code s3://BUCKET/KEY} stand for an
 * {@linkplain ObjectNames object}. Only names that the caller may see are
 * resolved or mentioned. Any thread that may block.
 *
 * <p>Failures are {@link org.pinion.spi.ClusterException}s: {@code NOT_FOUND} for an unknown name, and {@code BAD_REQUEST} for a
 * malformed path or an ambiguous name, whose candidates the message lists.
 */
public interface ContentResolver {
    /**
     * Replaces the name of a pin, a site or an object by its CID, and returns an {@code /ipns/} path as it is. It reads blocks only to tell
     * whether the name of an object is a path in a pin too.
     */
    Resolved resolve(String reference, Caller caller);

    /** The CID at the end of a reference. Following a path is subject to the denylist, and takes up to 30 s for each block. */
    Cid cid(String reference, Caller caller);

    /**
     * A reference without the name of a pin or a site.
     *
     * @param path the content
     * @param name the name that was replaced; empty if there was none
     * @param isObject whether that is the {@code BUCKET/KEY} of an object, which must not become the name of a pin
     */
    record Resolved(IpfsPath path, String name, boolean isObject) {

        /** A reference that names no object. */
        public Resolved(IpfsPath path, String name) {
            this(path, name, false);
        }
    }
}
