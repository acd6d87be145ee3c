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

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/** The space that another copy of a pin takes on a peer, which may have most of its blocks already. Any thread. */
public interface CopyCosts {
    /** Stands in while nothing measures copies: each takes the size of its pin, and no space is reserved. */
    CopyCosts UNMEASURED = new CopyCosts() {};

    /**
     * Finds out what {@link #bytes} and {@link #preferred} return for a pin during the next seconds. It asks other peers only if one of
     * them has some space left but not enough for the whole pin; otherwise the future is complete. It never fails. May block on the disk.
     *
     * @param size the size of the pin; 0 if it is unknown
     */
    default CompletableFuture<Void> measure(Pin pin, long size) {
        return CompletableFuture.completedFuture(null);
    }

    /** The bytes of a pin that a peer lacks and is not about to receive; {@code size} unless less was measured. Never blocks. */
    default long bytes(Pin pin, PeerId target, long size) {
        return size;
    }

    /** The peers that hold or are receiving other versions of the same name. Never blocks. */
    default Set<PeerId> preferred(Pin pin) {
        return Set.of();
    }

    /** Reserves bytes for a copy that was just allocated, and lets the next versions follow it. Never blocks. */
    default void reserve(Pin pin, PeerId target, long bytes) {}
}
