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
package org.pinion.pintracker.common;

import java.util.concurrent.CompletableFuture;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;

/** Changes the pins of the IPFS node without harming those of its own user. Runs in the tracker's lane. */
final class NodePinWriter {

    private final Lane lane;
    private final TrackRows rows;

    NodePinWriter(Lane lane, TrackRows rows) {
        this.lane = lane;
        this.rows = rows;
    }

    /** Pins a CID. Cancelling the result cancels the work. */
    CompletableFuture<Void> pin(IpfsConnector node, Pin pin) {
        if (pin.maxDepth() != 0 || pin.type() != PinType.DATA) {
            return node.pin(pin);
        }
        TrackRow row = rows.get(pin.cid());
        DirectPin direct = new DirectPin(lane, node, pin);
        return row != null && row.recursive() ? direct.replacingRecursive() : direct.keepingRecursive();
    }
}
