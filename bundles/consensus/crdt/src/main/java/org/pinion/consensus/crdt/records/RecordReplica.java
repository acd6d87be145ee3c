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
package org.pinion.consensus.crdt.records;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.exec.Cancellable;

/** Keeps this peer's records synchronized with those of the others while it is open. Confined to the lane. */
final class RecordReplica {
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(5);

    /** The writes that a swap has held come first. */
    private static final Duration BASE_RECORDS_DELAY = Duration.ofSeconds(2);

    private static final Duration BASE_RECORDS_PAUSE = Duration.ofMillis(20);

    private final RecordSession session;
    private final Host host;
    private final RecordFeed feed;
    private final RecordCoordinator coordinator;
    private final RecordSender sender;
    private final RecordReceiver receiver;
    private final Registration hostEvents;
    private final AtomicBoolean maintenanceQueued = new AtomicBoolean();
    private Cancellable timer = () -> {};
    private Cancellable baseTimer = () -> {};
    private boolean closed;

    RecordReplica(RecordSession session, Host host, RecordFeed feed, RecordCoordinator coordinator) {
        this.coordinator = coordinator;
        this.session = session;
        this.host = host;
        this.feed = feed;
        sender = new RecordSender(session);
        receiver = new RecordReceiver(session, host, this::changed);
        host.handle(RecordProtocol.ID, this::accept);
        hostEvents = host.listen(new HostListener() {
            @Override
            public void peerIdentified(PeerInfo info) {
                maintainSoon();
            }

            @Override
            public void peerDisconnected(PeerId peer) {
                maintainSoon();
            }
        });
        maintainSoon();
        if (!session.log().isCompleteFor(LogPosition.START)) {
            baseTimer = session.lane().schedule(BASE_RECORDS_DELAY, this::logBaseRecords);
        }
    }

    private void logBaseRecords() {
        Duration delay = BASE_RECORDS_PAUSE;
        try {
            if (closed || !session.log().logBaseRecords()) {
                return;
            }
        } catch (ClusterException diskFull) {
            delay = MAINTENANCE_INTERVAL;
        } finally {
            sender.answerWaiting();
        }
        baseTimer = session.lane().schedule(delay, this::logBaseRecords);
    }

    /** Called on an event loop. */
    private void accept(Stream stream) {
        try {
            session.lane().execute(() -> {
                if (closed) {
                    stream.reset(Stream.RESET_NONE);
                    return;
                }
                sender.accept(stream);
                receiver.retry(stream.remotePeer());
            });
        } catch (RejectedExecutionException overloaded) {
            stream.reset(Stream.RESET_RESOURCE_LIMIT);
        }
    }

    /** Thread-safe. */
    void maintainSoon() {
        if (maintenanceQueued.compareAndSet(false, true)) {
            session.lane().executeAlways(this::maintain);
        }
    }

    /** The timer runs only while another peer with records is connected. */
    private void maintain() {
        maintenanceQueued.set(false);
        timer.cancel();
        if (closed) {
            return;
        }
        session.log().settle(this::changed);
        if (receiver.maintain()) {

            timer = session.lane().schedule(MAINTENANCE_INTERVAL, this::maintainSoon);
        }
        sender.answerWaiting();
        coordinator.logChanged();
    }

    /** Sends new entries of the log to the peers that wait for them, and reports the changes that have taken effect. */
    void changed(List<RecordChange> changes) {
        sender.answerWaiting();
        coordinator.logChanged();
        if (!changes.isEmpty()) {
            feed.changed(changes);
            if (changes.stream().anyMatch(change -> TrustRecord.dependsOn(change.table()))) {
                maintainSoon();
            }
        }
    }

    /** The parts of it say which of their methods are thread-safe. */
    RecordSender sender() {
        return sender;
    }

    /** Thread-safe. */
    RecordReceiver.Status status() {
        return receiver.status();
    }

    /** Thread-safe. */
    RecordLog log() {
        return session.log();
    }

    void close() {
        closed = true;
        timer.cancel();
        baseTimer.cancel();
        hostEvents.close();
        host.unhandle(RecordProtocol.ID);
        sender.close();
        receiver.close();
    }
}
