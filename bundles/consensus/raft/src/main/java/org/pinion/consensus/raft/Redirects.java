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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * What this peer passed on to the leader. A leader whose machine or network is gone ends no stream, so its answers are waited
 * for only until another one leads. Any thread.
 */
final class Redirects {
    private final Transport transport;
    private final Engine engine;

    /** Who was asked for each; {@link Line} bounds how many. */
    private final Map<CompletableFuture<byte[]>, PeerId> waiting = new ConcurrentHashMap<>();

    Redirects(Transport transport, Engine engine) {
        this.transport = transport;
        this.engine = engine;
    }

    /** As {@link Line#ask}. What failed may have been done all the same: only for questions that can be asked twice. */
    CompletableFuture<byte[]> ask(PeerId leader, Question question, byte[] content, Duration atMost) {
        // a copy: the line cleans up in its own stage, which it would skip if that were completed here
        CompletableFuture<byte[]> answer =
                transport.ask(leader, question, content, atMost).copy();
        waiting.put(answer, leader);
        answer.whenComplete((done, failure) -> waiting.remove(answer));
        look(); // the news of another leader may have come just before
        return answer;
    }

    /** Fails what was asked of a peer that does not lead now. Those who wait go on in this thread. */
    void look() {
        PeerId leader = engine.leader();
        waiting.forEach((answer, asked) -> {
            if (leader == null || !asked.equals(leader)) {
                answer.completeExceptionally(
                        new ClusterException(ErrorCode.UNAVAILABLE, asked + " has not answered and leads no more"));
            }
        });
    }
}
