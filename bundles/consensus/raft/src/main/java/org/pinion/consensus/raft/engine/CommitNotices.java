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
package org.pinion.consensus.raft.engine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Lane;

/**
 * Lets a follower learn the commit index from the leader's responses, so that a write or a barrier waits for no heartbeat. Thread-safe;
 * never blocks.
 *
 * @spec bundles/consensus/raft/README.md "Log replication and the commit index"
 */
public final class CommitNotices {

    private final RatisEngine engine;
    private final RaftTransport transport;
    private final Lane lane;
    private final AtomicReference<@Nullable Received> latest = new AtomicReference<>();

    private record Received(PeerId leader, CommitNotice notice) {}

    public CommitNotices(RatisEngine engine, RaftTransport transport, Lane lane) {
        this.engine = engine;
        this.transport = transport;
        this.lane = lane;
    }

    /** Sends a request to the leader. */
    CompletableFuture<byte[]> request(PeerId leader, RequestType type, byte[] content, Duration timeout) {
        return transport
                .request(leader, RequestType.WITH_COMMIT_INDEX, type.prependTo(content), timeout)
                .thenApply(response -> {
                    ByteBuffer in = ByteBuffer.wrap(response);
                    Received received = new Received(leader, CommitNotice.read(in));
                    latest.updateAndGet(
                            known -> known == null || received.notice.isAfter(known.notice) ? received : known);
                    catchUp();
                    return Arrays.copyOfRange(response, in.position(), response.length);
                });
    }

    /** Commits what the latest notice covers. Call it after entries were stored, because a notice can arrive before them. */
    public void catchUp() {
        Received received = latest.get();
        if (received != null && received.notice.index() > engine.commitIndex()) {
            lane.executeAlways(() -> engine.learn(received.leader, received.notice));
        }
    }
}
