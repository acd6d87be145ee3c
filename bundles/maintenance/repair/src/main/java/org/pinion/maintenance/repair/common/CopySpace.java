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
package org.pinion.maintenance.repair.common;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.CopyCosts;
import org.pinion.toolkit.internal.DiskUse;

/** The space that copies take. While the bundle that measures it is absent, a copy takes the size of its pin. Any thread. */
public final class CopySpace implements CopyCosts {
    private final Part<CopyCosts> costs;
    private final Part<DiskUse> use;
    private final Part<PeerSpaces> spaces;

    CopySpace(Parts parts) {
        costs = parts.of(CopyCosts.class);
        use = parts.of(DiskUse.class);
        spaces = parts.of(PeerSpaces.class);
    }

    @Override
    public CompletableFuture<Void> measure(Pin pin, long size) {
        CopyCosts known = costs.now();
        return known == null ? CompletableFuture.completedFuture(null) : known.measure(pin, size);
    }

    @Override
    public long bytes(Pin pin, PeerId target, long size) {
        CopyCosts known = costs.now();
        return known == null ? size : known.bytes(pin, target, size);
    }

    @Override
    public Set<PeerId> preferred(Pin pin) {
        CopyCosts known = costs.now();
        return known == null ? Set.of() : known.preferred(pin);
    }

    @Override
    public void reserve(Pin pin, PeerId target, long bytes) {
        CopyCosts known = costs.now();
        if (known != null) {
            known.reserve(pin, target, bytes);
        }
    }

    /** The storage of a peer; empty if it is unknown. */
    public Optional<PeerSpace> of(PeerId peer) {
        return Optional.ofNullable(spaces.now()).flatMap(known -> known.of(peer));
    }

    /** The sum of the known sizes of the pins that are allocated to a peer; 0 if it is unknown. */
    public long allocatedBytes(PeerId peer) {
        DiskUse known = use.now();
        return known == null ? 0 : known.allocatedBytes(peer, false).orElse(0);
    }
}
