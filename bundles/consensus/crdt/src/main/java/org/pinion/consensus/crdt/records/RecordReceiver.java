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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the change log of every connected, trusted peer that has one, and merges it. Confined to the lane. */
final class RecordReceiver {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration MAX_SILENCE = RecordProtocol.HEARTBEAT.multipliedBy(2);
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofSeconds(2);
    private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(30);
    private static final int MAX_NAMED = 3;

    private final RecordSession session;
    private final Host host;
    private final Consumer<List<RecordChange>> onMerged;
    private final Map<PeerId, Source> sources = new TreeMap<>();
    private volatile Status status = new Status(0, null, null);

    /**
     * The state of the synchronization.
     *
     * @param following the number of peers whose log this peer follows
     * @param distrust why writes would reach no other peer, or null
     * @param failure why the records of some peers are not received, or null
     */
    record Status(
            int following,
            @Nullable String distrust,
            @Nullable String failure) {}

    /** How the last exchange with a peer ended. */
    private enum Outcome {
        NONE,
        FOLLOWING,
        UNTRUSTED,
        OTHER_CLUSTER,
        FAILED
    }

    RecordReceiver(RecordSession session, Host host, Consumer<List<RecordChange>> onMerged) {
        this.session = session;
        this.host = host;
        this.onMerged = onMerged;
    }

    /** Thread-safe. */
    Status status() {
        return status;
    }

    /** Opens missing streams and ends silent ones. Returns false if no connected peer has records, trusted or not. */
    boolean maintain() {
        Set<PeerId> candidates = new HashSet<>();
        host.connections().forEach(connection -> candidates.add(connection.remotePeer()));
        candidates.removeIf(peer -> !host.peerstore().protocols(peer).contains(RecordProtocol.ID));
        for (PeerId peer : List.copyOf(sources.keySet())) {
            if (!candidates.contains(peer) || !session.trust().isTrusted(peer)) {
                Objects.requireNonNull(sources.remove(peer)).disconnect();
            }
        }
        candidates.stream()
                .filter(session.trust()::isTrusted)
                .forEach(peer -> sources.computeIfAbsent(peer, Source::new).maintain());
        publishStatus();
        return !candidates.isEmpty();
    }

    /** Skips the backoff for a peer that has asked for this peer's records, and so is running and trusts it. */
    void retry(PeerId peer) {
        Source source = sources.get(peer);
        if (source == null) {
            return;
        }
        if (source.attempt == null && source.outcome == Outcome.UNTRUSTED) {
            source.connect();
        } else {
            source.askedMeanwhile = true;
        }
    }

    void close() {
        sources.values().forEach(Source::disconnect);
        sources.clear();
    }

    private void publishStatus() {
        int following = with(Outcome.FOLLOWING).size();
        List<Source> distrusting = with(Outcome.UNTRUSTED);
        List<Source> failed = with(Outcome.FAILED);
        status = new Status(
                following,
                following > 0 || distrusting.isEmpty()
                        ? null
                        : "this peer is not trusted by " + names(distrusting) + " and has no access to cluster records;"
                                + " use a trusted peer, or run \"ipfs-cluster-ctl peers trust\" there, or add this one to consensus.crdt.trusted_peers in its service.json",
                failed.isEmpty()
                        ? null
                        : "this peer cannot receive cluster records from " + names(failed) + ": "
                                + failed.get(0).failure + "; check the disks and the connection of these peers");
    }

    private List<Source> with(Outcome outcome) {
        return sources.values().stream().filter(one -> one.outcome == outcome).toList();
    }

    private static String names(List<Source> some) {
        return ReportTexts.firstOf(some.stream().map(one -> one.peer).toList(), MAX_NAMED);
    }

    private final class Source {
        private final PeerId peer;
        private Outcome outcome = Outcome.NONE;
        private String failure = "";
        private long lastEventNanos;
        private int rewinds;
        /** Whether the peer has asked for records since the current stream was opened, so that its refusal may be outdated. */
        private boolean askedMeanwhile;

        /** The current stream. Callbacks of earlier ones are ignored. */
        private @Nullable CompletionStage<Stream> attempt;

        /** The first page of the current stream that the disk has refused. Of the later ones only withdrawals are merged. */
        private RecordProtocol.@Nullable Page unwritten;

        Source(PeerId peer) {
            this.peer = peer;
        }

        void maintain() {
            if (isOutdated() || (unwritten != null && merge(unwritten))) {
                end(Outcome.NONE); // A new stream reads the pages after it again.
            }
            Duration backoff = outcome == Outcome.FAILED ? RETRY_AFTER_FAILURE : RETRY_AFTER_REFUSAL;
            if (attempt == null && (outcome == Outcome.NONE || session.hasPassed(backoff, lastEventNanos))) {
                connect();
            } else if (attempt != null && session.hasPassed(MAX_SILENCE, lastEventNanos)) {
                failed(attempt, "no response for " + MAX_SILENCE.toSeconds() + " s");
            }
        }

        private boolean isOutdated() {
            return attempt != null && rewinds != session.log().progress().rewinds();
        }

        void connect() {
            CompletionStage<Stream> opening = host.newStream(peer, List.of(RecordProtocol.ID));
            attempt = opening;
            rewinds = session.log().progress().rewinds();
            askedMeanwhile = false;
            lastEventNanos = session.nanos().getAsLong();
            opening.whenComplete((stream, refused) -> session.lane().executeAlways(() -> {
                try {
                    if (refused != null) {
                        failed(opening, ClusterException.of(refused).getMessage());
                    } else if (attempt == opening) {
                        MessageReader reader = new MessageReader(stream, RecordProtocol.MAX_MESSAGE_BYTES);
                        request(stream, session.log().positionIn(peer));
                        read(opening, stream, reader);
                    }
                } catch (RuntimeException e) {
                    failed(opening, ClusterException.of(e).getMessage());
                }
            }));
        }

        private void request(Stream stream, LogPosition position) {
            // A failed write also fails the read.
            MessageWriter.write(stream, new RecordProtocol.Request(position, session.cluster()).encode());
        }

        private void read(CompletionStage<Stream> own, Stream stream, MessageReader reader) {
            session.receive(
                    reader,
                    message -> {
                        RecordProtocol.Page page = attempt == own ? received(message) : null;
                        if (page == null) {
                            return;
                        }
                        if (RecordProtocol.wantsAcknowledgement(message)) {
                            MessageWriter.write(
                                    stream,
                                    new RecordProtocol.Acknowledgement(page.position(), stateOf(page)).encode());
                        }
                        read(own, stream, reader);
                    },
                    reason -> failed(own, reason));
        }

        private RecordProtocol.PageState stateOf(RecordProtocol.Page page) {
            if (unwritten != null
                    || isOutdated()
                    || !session.joined().getAsBoolean()
                    || session.log().storage().provisional().origins().contains(peer)) {
                return RecordProtocol.PageState.UNSETTLED;
            }
            return page.isLast() ? RecordProtocol.PageState.FINAL : RecordProtocol.PageState.READ;
        }

        /** Returns the page, or null if the stream has ended. */
        private RecordProtocol.@Nullable Page received(byte[] message) {
            if (!session.trust().isTrusted(peer)) {
                end(Outcome.NONE);
                return null;
            }
            if (isOutdated()) {
                end(Outcome.NONE);
                connect();
                return null;
            }
            if (message.length == 1) {
                end(message[0] == RecordProtocol.UNTRUSTED ? Outcome.UNTRUSTED : Outcome.OTHER_CLUSTER);
                if (askedMeanwhile) {
                    retry(peer);
                }
                return null;
            }
            RecordProtocol.Page page = RecordProtocol.Page.decode(message);
            if (unwritten == null && merge(page)) {
                note(Outcome.FOLLOWING);

            } else {
                onMerged.accept(session.log().mergeUrgent(peer, page));
                note(Outcome.FAILED);
            }
            return page;
        }

        private boolean merge(RecordProtocol.Page page) {
            try {
                onMerged.accept(session.log().merge(peer, page));
                return true;
            } catch (RuntimeException e) {
                failure = ClusterException.of(e).getMessage();
                unwritten = page;
                return false;
            }
        }

        private void failed(CompletionStage<Stream> own, String reason) {
            if (attempt == own) {
                LOG.debug("stopped receiving records from {}: {}", peer, reason);
                failure = reason;
                end(Outcome.FAILED);
            }
        }

        private void end(Outcome reason) {
            disconnect();
            note(reason);
        }

        private void note(Outcome now) {
            lastEventNanos = session.nanos().getAsLong();
            if (outcome != now) {
                outcome = now;
                publishStatus();
            }
        }

        void disconnect() {
            unwritten = null;
            if (attempt != null) {
                attempt.thenAccept(stream -> stream.reset(Stream.RESET_NONE));
                attempt = null;
            }
        }
    }
}
