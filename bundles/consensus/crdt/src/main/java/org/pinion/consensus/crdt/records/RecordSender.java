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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this peer's change log to trusted peers, one stream for each. A reader gets one page for each request, so a slow one
 * holds no more than that. A peer that is joining answers nobody until it has joined. Confined to the lane.
 */
final class RecordSender {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final RecordSession session;
    private final Map<PeerId, Subscriber> subscribers = new HashMap<>();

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

    /** Answers the readers for which there are changes, or whose heartbeat is due. */
    void answerWaiting() {
        for (Subscriber subscriber : List.copyOf(subscribers.values())) {
            try {
                subscriber.answerIfDue();
            } catch (RuntimeException e) {
                subscriber.end(e.toString());
            }
        }
    }

    void close() {
        List.copyOf(subscribers.values()).forEach(subscriber -> subscriber.end("this peer is stopping"));
    }

    private final class Subscriber {
        private final Stream stream;
        private final MessageReader reader;
        private @Nullable LogPosition waitingAt;
        private boolean answered;
        private long answeredNanos;

        Subscriber(Stream stream) {
            this.stream = stream;
            reader = new MessageReader(stream, RecordProtocol.MAX_MESSAGE_BYTES);
        }

        void read() {
            session.receive(reader, this::requested, this::end);
        }

        private void requested(byte[] message) {
            if (subscribers.get(stream.remotePeer()) != this) {
                return;
            }
            RecordProtocol.Request request = RecordProtocol.Request.decode(message);
            if (!request.cluster().equals(session.cluster())) {
                refuse(RecordProtocol.OTHER_CLUSTER);
                return;
            }
            waitingAt = request.position();
            answerIfDue();
            read();
        }

        void answerIfDue() {
            LogPosition position = waitingAt;
            if (position == null || !session.joined().getAsBoolean() || !checkTrust()) {
                return;
            }
            if (!answered
                    || session.log().hasPageFor(stream.remotePeer(), position)
                    || session.hasPassed(RecordProtocol.HEARTBEAT, answeredNanos)) {
                waitingAt = null;
                answered = true;
                answeredNanos = session.nanos().getAsLong();
                // A failed write also fails the pending read.
                MessageWriter.write(
                        stream,
                        session.log().pageFor(stream.remotePeer(), position).encode(stream.protocol()));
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
            subscribers.remove(stream.remotePeer(), this);
            MessageWriter.write(stream, new byte[] {reason}).whenComplete((sent, failure) -> stream.close());
        }

        void end(String reason) {
            LOG.debug("stopped sending records to {}: {}", stream.remotePeer(), reason);
            subscribers.remove(stream.remotePeer(), this);
            stream.reset(Stream.RESET_NONE);
        }
    }
}
