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
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.exec.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this peer's change log to trusted peers, one stream for each. Its own commits, and what a barrier or a writer waits for, are
 * sent at once. What it only passes on is collected for a moment, because most readers get that from its author. A slow reader holds
 * only a few pages. A peer that is joining answers nobody until it has joined. Confined to the lane, except where a method says otherwise.
 */
final class RecordSender {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration RELAY_DELAY = Duration.ofMillis(50);
    private static final int MAX_UNACKNOWLEDGED = 4;
    private static final int MAX_WAITS = 1024;

    private final RecordSession session;
    private final Map<PeerId, Subscriber> subscribers = new ConcurrentHashMap<>();
    private @Nullable Cancellable relayTimer;

    RecordSender(RecordSession session) {
        this.session = session;
    }

    void accept(Stream stream) {
        Subscriber subscriber = new Subscriber(stream);
        if (!session.joined().getAsBoolean() || subscriber.checkTrust()) {
            Subscriber replaced = subscribers.put(stream.remotePeer(), subscriber);
            if (replaced != null) {
                replaced.end("it opened another stream");
            }
            subscriber.read();
        }
    }

    /** Sends the pages that are due, and the heartbeats. */
    void answerWaiting() {
        subscribers.values().forEach(Subscriber::sendDue);
    }

    /** Sends the commits that this peer has just written, and has them acknowledged. */
    void sendCommits() {
        long end = lastSequence();
        subscribers.values().forEach(subscriber -> subscriber.sendForAcknowledgement(end));
    }

    /** Sends a reader the log up to an end without delay. Thread-safe. */
    void sendNow(PeerId reader, LogProgress.End end) {
        Subscriber subscriber = subscribers.get(reader);
        if (subscriber != null && !end.isReachedBy(subscriber.sent)) {
            session.lane().executeAlways(() -> subscriber.sendThrough(end.sequence()));
        }
    }

    /** As {@link LogAccess#acknowledged}. */
    CompletionStage<Boolean> acknowledged(PeerId reader, LogProgress.End end) {
        Subscriber subscriber = subscribers.get(reader);
        return subscriber == null ? CompletableFuture.completedFuture(false) : subscriber.acknowledged(end);
    }

    private long lastSequence() {
        return session.log().progress().end().sequence();
    }

    private void relayLater() {
        if (relayTimer == null) {
            relayTimer = session.lane().schedule(RELAY_DELAY, () -> {
                relayTimer = null;
                long end = lastSequence();
                subscribers.values().forEach(subscriber -> subscriber.sendThrough(end));
            });
        }
    }

    void close() {
        if (relayTimer != null) {
            relayTimer.cancel();
        }
        subscribers.values().forEach(subscriber -> subscriber.end("this peer is stopping"));
    }

    private final class Subscriber {

        private final Stream stream;
        private final MessageReader reader;

        /** The writers that wait for an acknowledgement, by the end of the log that they need. */
        private final NavigableMap<Long, CompletableFuture<Boolean>> waits = new TreeMap<>();

        /** Where the next page begins; null until the reader has sent its request. */
        private volatile @Nullable LogPosition sent;

        private boolean answered;
        private long answeredNanos;

        /** Only a page at the end of the log counts for those who wait, so pages follow each other until one gets there. */
        private boolean reachedEnd;

        /** The log up to this sequence number is sent without delay. */
        private long dueThrough;

        /** An acknowledgement is needed up to this sequence number. */
        private long awaitedThrough;

        /** An acknowledgement has been asked for with a last page up to this sequence number. */
        private long askedThrough;

        private int unacknowledged;
        private int bytesSinceAsking;
        private @Nullable LogPosition finalAt;
        private boolean isUnsettled;

        Subscriber(Stream stream) {
            this.stream = stream;
            reader = new MessageReader(stream, RecordProtocol.MAX_MESSAGE_BYTES);
        }

        void read() {
            session.receive(reader, this::received, this::end);
        }

        private void received(byte[] message) {
            if (!isCurrent()) {
                return;
            }
            if (sent != null) {
                settle(RecordProtocol.Acknowledgement.decode(message));
            } else {
                RecordProtocol.Request request = RecordProtocol.Request.decode(message);
                if (!request.cluster().equals(session.cluster())) {
                    refuse(RecordProtocol.OTHER_CLUSTER);
                    return;
                }
                sent = request.position();
            }
            sendDue();
            read();
        }

        private boolean isCurrent() {
            return subscribers.get(stream.remotePeer()) == this;
        }

        private void settle(RecordProtocol.Acknowledgement response) {
            if (--unacknowledged < 0) {
                throw new IllegalArgumentException("it has acknowledged a page that did not ask for that");
            }
            isUnsettled = response.state() == RecordProtocol.PageState.UNSETTLED;
            if (isUnsettled) {
                // Whoever waits next has to ask again.
                askedThrough = 0;
                awaitedThrough = 0;
                endWaits(Long.MAX_VALUE, false);
            } else if (response.state() == RecordProtocol.PageState.FINAL) {
                finalAt = response.position();
                endWaits(response.position().sequence(), true);
            }
        }

        private void endWaits(long through, boolean isFinal) {
            while (!waits.isEmpty() && waits.firstKey() <= through) {
                waits.pollFirstEntry().getValue().complete(isFinal);
            }
        }

        CompletionStage<Boolean> acknowledged(LogProgress.End end) {
            if (!answered || isUnsettled || waits.size() >= MAX_WAITS) {
                return CompletableFuture.completedFuture(false);
            }
            if (end.isReachedBy(finalAt)) {
                return CompletableFuture.completedFuture(true);
            }
            CompletableFuture<Boolean> wait =
                    waits.computeIfAbsent(end.sequence(), sequence -> new CompletableFuture<>());
            sendForAcknowledgement(end.sequence());
            return wait;
        }

        void sendForAcknowledgement(long sequence) {
            awaitedThrough = Math.max(awaitedThrough, sequence);
            sendThrough(sequence);
        }

        void sendThrough(long sequence) {
            dueThrough = Math.max(dueThrough, sequence);
            sendDue();
        }

        void sendDue() {
            try {
                for (LogPosition from = sent; from != null && maySend() && isDue(from); from = sent) {
                    send(from);
                }
            } catch (RuntimeException e) {
                end(e.toString());
            }
        }

        private boolean maySend() {
            return isCurrent()
                    && session.joined().getAsBoolean()
                    && checkTrust()
                    && unacknowledged < MAX_UNACKNOWLEDGED;
        }

        private boolean isDue(LogPosition from) {
            if (!session.log().isCompleteFor(from)) {
                return false;
            }
            if (!answered
                    || session.hasPassed(RecordProtocol.HEARTBEAT, answeredNanos)
                    || askedThrough < awaitedThrough) {
                return true;
            }
            if (!session.log().hasPageFor(stream.remotePeer(), from)) {
                return false;
            }
            // A page for a reader at the end only tells it to check its records.
            if (!reachedEnd || from.sequence() < dueThrough || from.sequence() == lastSequence()) {
                return true;
            }
            relayLater();
            return false;
        }

        private void send(LogPosition from) {
            RecordProtocol.Page page = session.log().pageFor(stream.remotePeer(), from);
            byte[] message = page.encode();
            pace(page, message);
            sent = page.position();
            answered = true;
            reachedEnd = page.isLast();
            answeredNanos = session.nanos().getAsLong();
            // A failed write also fails the pending read.
            MessageWriter.write(stream, message);
        }

        /** Has a page acknowledged if a writer needs that, or to bound what is in flight. */
        private void pace(RecordProtocol.Page page, byte[] message) {
            bytesSinceAsking += message.length;
            if (askedThrough < awaitedThrough || bytesSinceAsking >= RecordProtocol.PAGE_BYTES) {
                RecordProtocol.askForAcknowledgement(message);
                unacknowledged++;
                bytesSinceAsking = 0;
                if (page.isLast()) {
                    askedThrough = page.position().sequence();
                }
            }
        }

        /** Refuses the reader unless it is trusted now; trust can be withdrawn while a stream is open. */
        boolean checkTrust() {
            boolean trusted = session.trust().isTrusted(stream.remotePeer());
            if (!trusted) {
                refuse(RecordProtocol.UNTRUSTED);
            }
            return trusted;
        }

        private void refuse(byte reason) {
            remove();
            MessageWriter.write(stream, new byte[] {reason}).whenComplete((written, failure) -> stream.close());
        }

        void end(String reason) {
            LOG.debug("stopped sending records to {}: {}", stream.remotePeer(), reason);
            remove();
            stream.reset(Stream.RESET_NONE);
        }

        private void remove() {
            subscribers.remove(stream.remotePeer(), this);
            endWaits(Long.MAX_VALUE, false);
        }
    }
}
