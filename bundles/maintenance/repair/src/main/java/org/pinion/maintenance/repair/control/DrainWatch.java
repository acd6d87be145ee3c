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
package org.pinion.maintenance.repair.control;

import java.time.Duration;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.repair.PeerState;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Polls the controlling peer for the progress of one drain, for {@code peers rm} and for {@code --wait}. Blocks; not thread-safe. */
public final class DrainWatch {
    /** Long enough for another peer to take over from a controller that has died. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(2);

    private final StatusDocuments documents;
    private final PeerId peer;
    private final String failure;
    private long heardNanos;

    /** The message of each failure begins with {@code failure}. */
    public DrainWatch(StatusDocuments documents, PeerId peer, String failure) {
        this.documents = documents;
        this.peer = peer;
        this.failure = failure;
        heardNanos = documents.parts.executors.nanoTime();
    }

    /**
     * The latest report; empty while the controlling peer is silent or does not know of the drain.
     *
     * @throws ClusterException {@code UNAVAILABLE} if that lasts too long, or the drain was cancelled
     */
    public Optional<PeerState> poll() {
        Departure state = documents.states.of(peer);
        if (state == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, failure + ": its drain was cancelled");
        }
        String silence = "the controlling peer does not know of the drain; check that it trusts this peer";
        try {
            Optional<PeerState> report = documents.drainOf(peer, state);
            if (report.isPresent()) {
                heardNanos = documents.parts.executors.nanoTime();
                return report;
            }
        } catch (ClusterException e) {
            silence = e.getMessage();
        }
        if (documents.parts.executors.nanoTime() - heardNanos > MAX_SILENCE.toNanos()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, failure + ": " + silence);
        }
        return Optional.empty();
    }
}
