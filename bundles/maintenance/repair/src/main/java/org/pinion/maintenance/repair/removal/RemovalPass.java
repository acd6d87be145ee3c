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
package org.pinion.maintenance.repair.removal;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.spi.placement.PeerEvacuation;

/** One of the passes of {@code peers rm} over the pins of a peer. Blocks; not thread-safe. */
abstract class RemovalPass implements PeerEvacuation.Job {
    final RepairParts parts;
    final Evacuations context;
    final PeerId peer;
    boolean done;

    RemovalPass(Evacuations context, PeerId peer) {
        this.context = context;
        this.peer = peer;
        parts = context.parts;
    }

    @Override
    public final boolean isDone() {
        return done;
    }

    @Override
    public void close() {}
}
