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
package org.pinion.libp2p.bitswap;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Dialer;
import org.pinion.libp2p.api.Registration;

/** Keeps the connection manager from closing connections over which blocks moved recently. Thread-safe. */
final class ActiveTransfers {
    /** As long as a peer may stall before its transfer is given up. */
    static final Duration IDLE = Duration.ofMinutes(1);
    /** Anybody can start a transfer, so the exemption from trimming has a bound. */
    static final int MAX_PEERS = 256;

    private static final class Transfer {
        final Registration retention;
        long activeAt;

        Transfer(Registration retention) {
            this.retention = retention;
        }
    }

    private final Dialer host;
    private final LongSupplier nanos;
    private final Map<PeerId, Transfer> transfers = new HashMap<>();
    private boolean closed;

    ActiveTransfers(Dialer host, LongSupplier nanos) {
        this.host = host;
        this.nanos = nanos;
    }

    /** Records that a transfer with a peer began or made progress. */
    synchronized void touch(PeerId peer) {
        Transfer transfer = transfers.get(peer);
        if (transfer == null) {
            if (closed || transfers.size() >= MAX_PEERS) {
                return;
            }
            transfer = new Transfer(host.retain(peer));
            transfers.put(peer, transfer);
        }
        transfer.activeAt = nanos.getAsLong();
    }

    /** Releases the peers whose transfers have ended. */
    synchronized void expire() {
        long now = nanos.getAsLong();
        transfers.values().removeIf(transfer -> {
            boolean idle = now - transfer.activeAt > IDLE.toNanos();
            if (idle) {
                transfer.retention.close();
            }
            return idle;
        });
    }

    synchronized void close() {
        closed = true;
        transfers.values().forEach(transfer -> transfer.retention.close());
        transfers.clear();
    }
}
