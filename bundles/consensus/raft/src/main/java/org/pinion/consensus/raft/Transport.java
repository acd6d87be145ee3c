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
package org.pinion.consensus.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;

/** What peers say to each other, over streams of the cluster host: its port, its secret, its proven identities. Any thread. */
final class Transport implements AutoCloseable {
    private static final int THREADS = 16;
    private static final int MAX_QUEUED = 1024;

    private final Host host;
    private final Workers workers;
    private final Map<PeerId, Line> lines = new ConcurrentHashMap<>();
    private final Set<Stream> asked = ConcurrentHashMap.newKeySet();
    private final Map<PeerId, Registration> kept = new HashMap<>();
    private volatile Answering.Answerer answerer = Transport::refuse;
    private volatile boolean closed;

    Transport(Host host, Executors executors) {
        this.host = host;
        workers = executors.workers("consensus.raft.answers", THREADS, MAX_QUEUED);
    }

    /** Answers from now on. */
    void serve(Answering.Answerer knowing) {
        answerer = knowing;
        host.handle(Frame.PROTOCOL, this::answer);
    }

    private void answer(Stream stream) {
        asked.add(stream);
        new Answering(
                        stream,
                        workers,
                        (asking, question, content) -> answerer.answer(asking, question, content),
                        () -> asked.remove(stream))
                .read();
        if (closed) {
            stream.reset(Stream.RESET_NONE);
        }
    }

    /** Tells whoever asks that this peer stops. Streams stay open: who got no answer would open them again and again. */
    void serveNoMore() {
        answerer = Transport::refuse;
    }

    private static CompletionStage<byte[]> refuse(PeerId asking, Question question, byte[] content) {
        throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer starts or stops");
    }

    /** Asks another peer, see {@link Line#ask}. */
    CompletableFuture<byte[]> ask(PeerId peer, Question question, byte[] content, Duration atMost) {
        Line line = lines.computeIfAbsent(peer, one -> new Line(host, one));
        if (closed) {
            line.close();
        }
        return line.ask(question, content, atMost);
    }

    /** Those whose connections stay, however many there are, and who are soon dialed again when they are away: the members. */
    void keep(Collection<PeerId> members) {
        synchronized (kept) {
            kept.entrySet().removeIf(one -> {
                boolean gone = closed || !members.contains(one.getKey());
                if (gone) {
                    one.getValue().close();
                }
                return gone;
            });
            if (!closed) {
                members.forEach(member -> kept.computeIfAbsent(member, host::protect));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        keep(List.of());
        host.unhandle(Frame.PROTOCOL);
        // who asks on would else never hear of an engine that is started after this one
        asked.forEach(stream -> stream.reset(Stream.RESET_NONE));
        lines.values().forEach(Line::close);
        workers.close();
    }
}
