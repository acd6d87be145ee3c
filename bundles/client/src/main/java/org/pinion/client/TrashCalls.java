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

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.trash.TrashEmptyResult;
import org.pinion.json.model.trash.TrashListing;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.flow.Cursor;

/**
 * Lists, restores and deletes the unpinned content that the peers still keep. See {@link ClusterTopics} for threads
 * and errors.
 */
public final class TrashCalls {
    private final DocumentCalls calls;

    TrashCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** At most {@code limit} pins, latest unpin first. */
    public TrashListing list(TrashQuery filter, int limit) {
        return calls.request("GET", "/trash")
                .with(filter.query)
                .with("limit", limit)
                .one(TrashListing.class);
    }

    /** Pins content again with its former options, and passes on the result for each pin. */
    public void restore(List<Cid> pins, RestoreOptions options, Consumer<? super TrashRestoreResult> each) {
        restoring(QueryString.EMPTY.with("pin", pins), options).forEach(each);
    }

    /** Restores the row of a {@link TrashListing} with an ID. Content that was overwritten replaces what its key has now. */
    public void restoreRow(String id, RestoreOptions options, Consumer<? super TrashRestoreResult> each) {
        restoring(QueryString.EMPTY.with("id", id), options).forEach(each);
    }

    /** Restores the pins that match a query, which needs at least one condition. */
    public void restore(TrashQuery filter, RestoreOptions options, Consumer<? super TrashRestoreResult> each) {
        restoring(filter.query, options).forEach(each);
    }

    /**
     * Restores what was deleted under some labels, and passes on the result for each. It fails after the last result if something did not return.
     *
     * @param labels such as {@code photos/a.txt}, or prefixes, which end with a slash or an asterisk
     */
    public void restoreLabels(
            List<String> labels, TrashQuery filter, RestoreOptions options, Consumer<? super TrashRestoreResult> each) {
        restoring(filter.query.with("pin", labels), options).forEach(each);
    }

    /** As {@link #restoreLabels}, but puts buckets, prefixes or names back as they were at a time. That removes what was added since. */
    public void restoreAsOf(
            List<String> labels, Instant time, RestoreOptions options, Consumer<? super TrashRestoreResult> each) {
        restoring(QueryString.EMPTY.with("pin", labels).with("as-of", time), options)
                .forEach(each);
    }

    /** Removes pins from the trash of every peer for good. Fails if a peer did not respond, or anything keeps the content. */
    public List<TrashEmptyResult> remove(List<Cid> pins) {
        return calls.request("DELETE", "/trash").with("pin", pins).list(TrashEmptyResult.class);
    }

    /** Erases one user's claims of a kind, such as {@code object}, with some labels or prefixes. An empty user is the operator. */
    public List<TrashEmptyResult> erase(String user, String kind, List<String> labels) {
        return calls.request("DELETE", "/trash")
                .with(ownedBy(user))
                .with("kind", kind)
                .with("pin", labels)
                .list(TrashEmptyResult.class);
    }

    private static QueryString ownedBy(String user) {
        return user.isEmpty() ? QueryString.EMPTY.with("operator", true) : QueryString.EMPTY.with("user", user);
    }

    /** Removes all pins from the trash of every peer for good. Fails if a peer did not respond or lacks the latest unpins. */
    public List<TrashEmptyResult> empty() {
        return calls.request("DELETE", "/trash").list(TrashEmptyResult.class);
    }

    private Cursor<TrashRestoreResult> restoring(QueryString selection, RestoreOptions options) {
        return calls.request("POST", "/trash/restore")
                .with(selection)
                .with(options.query)
                .cursor(TrashRestoreResult.class);
    }

    /** The conditions that a pin in the trash has to meet. Immutable. */
    public static final class TrashQuery {
        /** Every pin. */
        public static final TrashQuery ALL = new TrashQuery(QueryString.EMPTY);

        private final QueryString query;

        private TrashQuery(QueryString query) {
            this.query = query;
        }

        /** Only pins that were unpinned since this time. */
        public TrashQuery withSince(Instant time) {
            return new TrashQuery(query.with("since", time));
        }

        /** Only pins that were unpinned until this time. */
        public TrashQuery withUntil(Instant time) {
            return new TrashQuery(query.with("until", time));
        }

        /** Only what one user has kept, or the operator if the name is empty. */
        public TrashQuery withUser(String user) {
            return new TrashQuery(query.with(ownedBy(user)));
        }

        /** Only the claims of one kind, such as {@code object}. */
        public TrashQuery withKind(String kind) {
            return new TrashQuery(query.with("kind", kind));
        }

        /** Only pins whose name contains this text. */
        public TrashQuery withName(String text) {
            return new TrashQuery(query.with("name", text));
        }
    }

    /** How pins are restored. Immutable. */
    public static final class RestoreOptions {
        /** Restores the pins of which a copy is left. */
        public static final RestoreOptions DEFAULT = new RestoreOptions(QueryString.EMPTY);

        private final QueryString query;

        private RestoreOptions(QueryString query) {
            this.query = query;
        }

        /** Whether to restore a pin even if no copy is left. */
        public RestoreOptions withForce(boolean force) {
            return new RestoreOptions(query.with("force", force));
        }

        /** Restores only the claims of one user, or of the operator if the name is empty. */
        public RestoreOptions withUser(String user) {
            return new RestoreOptions(query.with(ownedBy(user)));
        }

        /** Restores only the claims of one kind, such as {@code object}. */
        public RestoreOptions withKind(String kind) {
            return new RestoreOptions(query.with("kind", kind));
        }

        /** Whether a restore to a time makes the other changes if something cannot return. Otherwise it changes nothing. */
        public RestoreOptions withPartial(boolean partial) {
            return new RestoreOptions(query.with("partial", partial));
        }

        /** Whether to report what would be restored, and change nothing. */
        public RestoreOptions withDryRun(boolean dryRun) {
            return new RestoreOptions(query.with("dry-run", dryRun));
        }
    }
}
