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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;

/** The full outer join of pins and their statuses, both sorted by CID. It holds one row of each. For one thread; blocks as they do. */
public final class PinStatusJoin implements Cursor<PinStatusJoin.Row> {
    private final Cursor<Pin> pins;
    private final Cursor<GlobalPinInfo> statuses;
    private @Nullable Pin pin;
    private @Nullable GlobalPinInfo status;
    private int order;

    /**
     * One CID.
     *
     * @param pin null if it is not among the pins
     * @param status null if no peer has reported it
     */
    public record Row(@Nullable Pin pin, @Nullable GlobalPinInfo status) {
        boolean isPinnedAt(PeerId peer) {
            PeerPinStatus found = peers().get(peer);
            return found != null && found.status() == TrackerStatus.PINNED;
        }

        /** The statuses by peer. */
        public Map<PeerId, PeerPinStatus> peers() {
            return status == null ? Map.of() : status.peers();
        }
    }

    /** Takes ownership of both cursors. */
    public PinStatusJoin(Cursor<Pin> pins, Cursor<GlobalPinInfo> statuses) {
        this.pins = pins;
        this.statuses = statuses;
    }

    @Override
    public @Nullable Row next() {
        if (order <= 0) {
            pin = pins.next();
        }
        if (order >= 0) {
            status = statuses.next();
        }
        if (pin == null && status == null) {
            return null;
        }
        order = pin == null ? 1 : status == null ? -1 : pin.cid().compareTo(status.cid());
        return new Row(order <= 0 ? pin : null, order >= 0 ? status : null);
    }

    @Override
    public void close() {
        try (pins) {
            statuses.close();
        }
    }
}
