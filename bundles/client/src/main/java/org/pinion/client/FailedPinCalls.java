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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.failures.FailedPin;
import org.pinion.json.model.failures.FailedPinOutcome;
import org.pinion.spi.flow.Cursor;

/**
 * Lists, retries and unpins the pins that have failed on some peer. See {@link ClusterTopics} for threads and errors.
 */
public final class FailedPinCalls {
    private final DocumentCalls calls;

    FailedPinCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** At most {@code limit} failed pins; 0 returns all. A last row without a CID names peers that did not respond. */
    public Cursor<FailedPin> list(FailureQuery filter, int limit) {
        return calls.request("GET", "/failed")
                .with(filter.query)
                .with("limit", limit)
                .cursor(FailedPin.class);
    }

    /** Retries one pin. Fails with 409 if it has not failed. */
    public FailedPinOutcome retry(Cid pin) {
        return calls.request("POST", "/failed/retry").with("cid", pin).last(FailedPinOutcome.class);
    }

    /** Retries the matching pins. Fails at the end if some could not be retried. */
    public void retryAll(FailureQuery filter, Consumer<? super FailedPinOutcome> each) {
        calls.request("POST", "/failed/retry")
                .with(filter.query)
                .cursor(FailedPinOutcome.class)
                .forEach(each);
    }

    /** Unpins a failed pin of which no peer has a copy; with {@code force}, also one with copies, which are deleted. */
    public FailedPinOutcome remove(Cid pin, boolean force) {
        return calls.request("POST", "/failed/drop")
                .with("cid", pin)
                .with("force", force)
                .last(FailedPinOutcome.class);
    }

    /** As {@link #remove} for the matching pins. Fails at the end if some could not be unpinned. */
    public void removeAll(FailureQuery filter, boolean force, Consumer<? super FailedPinOutcome> each) {
        calls.request("POST", "/failed/drop")
                .with("all", true)
                .with(filter.query)
                .with("force", force)
                .cursor(FailedPinOutcome.class)
                .forEach(each);
    }

    /** The condition that a failed pin has to meet. Immutable. */
    public static final class FailureQuery {
        /** Every failed pin. */
        public static final FailureQuery ALL = new FailureQuery(QueryString.EMPTY);

        private final QueryString query;

        private FailureQuery(QueryString query) {
            this.query = query;
        }

        /**
         * Only pins that failed for this {@linkplain FailedPin#reason reason} on some peer, such as {@code not-found}.
         */
        public FailureQuery withReason(String reason) {
            return new FailureQuery(query.with("reason", reason));
        }
    }
}
