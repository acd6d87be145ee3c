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

import org.pinion.json.model.requests.Quota;
import org.pinion.spi.flow.Cursor;

/**
 * Shows and sets the quotas of users. The user {@code *} stands for the default quota. See {@link ClusterTopics} for
 * threads and errors.
 */
public final class QuotaCalls {
    private final DocumentCalls calls;

    QuotaCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The default quota and those of all users, with their usage. A user sees only their own. */
    public Cursor<Quota> list() {
        return calls.request("GET", "/quotas").cursor(Quota.class);
    }

    /** The limits and the usage of a user. */
    public Quota get(String user) {
        return calls.request("GET", "/quotas/{user}", user).one(Quota.class);
    }

    /** Changes at least one limit of a user, and keeps the others. */
    public Quota set(String user, Limits limits) {
        return calls.request("POST", "/quotas/{user}", user).with(limits.query).one(Quota.class);
    }

    /** Returns a user to the default quota, or removes the default. Fails with 404 if none is set. */
    public Quota remove(String user) {
        return calls.request("DELETE", "/quotas/{user}", user).one(Quota.class);
    }

    /** The limits to change. Each is a number from 0 up, {@link #UNLIMITED} or {@link #INHERITED}. Immutable. */
    public static final class Limits {
        /** Changes no limit yet. */
        public static final Limits UNCHANGED = new Limits(QueryString.EMPTY);

        /** No limit, as in {@link Quota}. */
        public static final long UNLIMITED = -1;

        /** The limit of the default quota. */
        public static final long INHERITED = Long.MIN_VALUE;

        private final QueryString query;

        private Limits(QueryString query) {
            this.query = query;
        }

        /** The total size of the user's pins. */
        public Limits withBytes(long bytes) {
            return new Limits(query.with("bytes", text(bytes)));
        }

        /** The number of the user's pins. */
        public Limits withPins(long pins) {
            return new Limits(query.with("pins", text(pins)));
        }

        /** The number of the user's pins without a complete copy. */
        public Limits withUnfinished(long pins) {
            return new Limits(query.with("unfinished", text(pins)));
        }

        private static String text(long limit) {
            if (limit == INHERITED) {
                return "default";
            }
            return limit == UNLIMITED ? "unlimited" : Long.toString(limit);
        }
    }
}
