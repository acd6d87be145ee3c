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
package org.pinion.consensus.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Counts the responses of members until a majority has succeeded, or can no longer do so. Thread-safe; never blocks. */
public final class Majority {
    private static final int MAX_REASONS = 3;

    private final int voters;
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final List<String> failures = new ArrayList<>();
    private int successes;
    private boolean hasFullMember;

    private Majority(int voters) {
        this.voters = voters;
    }

    /**
     * Completes when more than half of the stages have, and fails with {@code UNAVAILABLE} when too many have failed for that.
     *
     * @param responses one for each member by its name, including this peer; each needs a time limit
     */
    public static CompletionStage<Void> of(List<Map.Entry<String, CompletionStage<?>>> responses) {
        Majority majority = new Majority(responses.size());
        for (Map.Entry<String, CompletionStage<?>> response : responses) {
            response.getValue().whenComplete((done, failure) -> majority.count(response.getKey(), failure));
        }
        return responses.isEmpty() ? CompletableFuture.failedFuture(majority.missed()) : majority.reached;
    }

    private void count(String member, @Nullable Throwable failure) {
        boolean isReached;
        ClusterException missed;
        synchronized (this) {
            if (failure == null) {
                successes++;
            } else {
                failures.add(member + ": " + ClusterException.of(failure).getMessage());
                hasFullMember |= ClusterException.of(failure).code() == ErrorCode.STORAGE;
            }
            isReached = 2 * successes > voters;
            missed = 2 * failures.size() >= voters ? missed() : null;
        }
        if (isReached) {
            reached.complete(null);
        } else if (missed != null) {
            reached.completeExceptionally(missed);
        }
    }

    private ClusterException missed() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "no majority of the " + voters + " members has responded ("
                        + String.join("; ", failures.subList(0, Math.min(MAX_REASONS, failures.size())))
                        + "); "
                        + (hasFullMember
                                ? "free space on that disk, and try again"
                                : "try again, and remove a member that will not return"));
    }
}
