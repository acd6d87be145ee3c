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
package org.pinion.spi.denylist;

import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * The rules of this peer's denylists. A change applies to the next call. Any thread; a call may wait for up to a second while
 * a changed file is read, so it must not be made on an event loop.
 *
 * @spec https://specs.ipfs.tech/compact-denylist-format/ Compact Denylist Format
 */
public interface Denylist {
    /** How the message of every refusal ends. These are Kubo's words, which clients match. */
    String REFUSAL = "is blocked and cannot be provided";

    /** Blocks nothing. */
    Denylist NONE = new Denylist() {
        @Override
        public boolean isEmpty() {
            return true;
        }

        @Override
        public boolean blocks(Cid cid) {
            return false;
        }

        @Override
        public boolean blocks(IpfsPath path) {
            return false;
        }
    };

    /** Whether there is no rule, so that a caller can skip the work of forming paths. */
    boolean isEmpty();

    /** Whether a block is refused, under whichever codec it is requested. */
    boolean blocks(Cid cid);

    /** Whether a path or its root is refused. The path is not resolved, so the blocks that it leads to need their own check. */
    boolean blocks(IpfsPath path);

    /**
     * Refuses a blocked block.
     *
     * @throws HttpStatusException 410
     */
    default void check(Cid cid) {
        if (blocks(cid)) {
            throw new HttpStatusException(410, cid + " " + REFUSAL);
        }
    }

    /**
     * Refuses a blocked path.
     *
     * @throws HttpStatusException 410
     */
    default void check(IpfsPath path) {
        if (blocks(path)) {
            throw new HttpStatusException(410, path + " " + REFUSAL);
        }
    }
}
