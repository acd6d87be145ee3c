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
package org.pinion.client;

import java.util.function.Consumer;
import org.pinion.json.model.rebalance.RebalancePlan;
import org.pinion.json.model.rebalance.RebalanceStatus;

/** Moves copies until the peers are equally full. See {@link ClusterTopics} for threads and errors. */
public final class RebalanceCalls {
    private final DocumentCalls calls;

    RebalanceCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** What a rebalance would move, with that many of the largest moves. */
    public RebalancePlan plan(int listedMoves) {
        return calls.request("GET", "/rebalance/plan")
                .with("moves", listedMoves)
                .one(RebalancePlan.class);
    }

    /** Starts a rebalance. */
    public RebalanceStatus start() {
        return calls.request("POST", "/rebalance").last(RebalanceStatus.class);
    }

    /** Starts a rebalance and waits for it. Fails unless it ends as done. */
    public RebalanceStatus startAndWait(Consumer<? super RebalanceStatus> progress) {
        return calls.request("POST", "/rebalance")
                .with("wait", true)
                .await(RebalanceStatus.class, RebalanceCalls::isDone, progress);
    }

    /** Waits for the latest rebalance, if there has been one. Fails unless it ends as done. */
    public RebalanceStatus await(Consumer<? super RebalanceStatus> progress) {
        return calls.request("GET", "/rebalance/wait").await(RebalanceStatus.class, RebalanceCalls::isDone, progress);
    }

    /** The state and progress of the latest rebalance. */
    public RebalanceStatus status() {
        return calls.request("GET", "/rebalance").one(RebalanceStatus.class);
    }

    /** Stops the rebalance; moves in flight are completed. */
    public RebalanceStatus stop() {
        return calls.request("DELETE", "/rebalance").one(RebalanceStatus.class);
    }

    private static boolean isDone(RebalanceStatus status) {
        return status.state().equals("done") || status.state().equals("idle");
    }
}
