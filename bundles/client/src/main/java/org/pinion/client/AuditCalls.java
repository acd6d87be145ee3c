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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.audit.AuditEntry;
import org.pinion.json.model.audit.AuditExportLine;
import org.pinion.json.model.audit.AuditStatus;
import org.pinion.spi.flow.Cursor;

/** Searches and exports the audit logs of all peers. See {@link ClusterTopics} for threads and errors. */
public final class AuditCalls {
    private final DocumentCalls calls;

    AuditCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * At most {@code limit} entries, newest first; 0 returns all. A peer that does not respond appears as an entry
     * with the result {@code missing}.
     */
    public Cursor<AuditEntry> search(AuditQuery filter, int limit) {
        return calls.request("GET", "/audit")
                .with(filter.query)
                .with("limit", limit)
                .cursor(AuditEntry.class);
    }

    /** All matching entries. The cursor fails at its end if a peer was unreachable. */
    public Cursor<AuditExportLine> export(AuditQuery filter) {
        return calls.request("GET", "/audit/export").with(filter.query).cursor(AuditExportLine.class);
    }

    /** What each peer records, and the size of its log. */
    public List<AuditStatus> status() {
        return calls.request("GET", "/audit/status").list(AuditStatus.class);
    }

    /** The conditions that an entry has to meet. Immutable. */
    public static final class AuditQuery {
        /** Every entry. */
        public static final AuditQuery ALL = new AuditQuery(QueryString.EMPTY);

        private final QueryString query;

        private AuditQuery(QueryString query) {
            this.query = query;
        }

        /** Only the entries of this user. */
        public AuditQuery withUser(String user) {
            return new AuditQuery(query.with("user", user));
        }

        /** Only actions that contain this text, such as {@code unpin}. */
        public AuditQuery withAction(String text) {
            return new AuditQuery(query.with("action", text));
        }

        /** Only targets that contain this text, such as a CID. */
        public AuditQuery withTarget(String text) {
            return new AuditQuery(query.with("target", text));
        }

        /** Only one result: {@code ok}, {@code refused}, {@code failed} or {@code dropped}. */
        public AuditQuery withResult(String result) {
            return new AuditQuery(query.with("result", result));
        }

        /** Only entries since this time. */
        public AuditQuery withSince(Instant time) {
            return new AuditQuery(query.with("since", time));
        }

        /** Only entries until this time. */
        public AuditQuery withUntil(Instant time) {
            return new AuditQuery(query.with("until", time));
        }

        /** Only the log of this peer. */
        public AuditQuery withPeer(PeerId peer) {
            return new AuditQuery(query.with("peer", peer));
        }
    }
}
