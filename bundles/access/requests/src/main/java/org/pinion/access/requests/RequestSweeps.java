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
package org.pinion.access.requests;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.table.Commit;

/** Ends or hands over all requests of a user, for an administrator. Blocks; not for a worker of this bundle. */
record RequestSweeps(RequestServices services, RequestChanges changes) {
    /** The changes of so many CIDs share their writes to the disk and their round trips. */
    private static final int CIDS_AT_ONCE = 32;

    /** Nobody waits for a single pin here, and the peer may be removed next. */
    private static final RecordCommit.Durability DURABILITY = RecordCommit.Durability.MAJORITY_IF_REACHABLE;

    /** Returns how many of the user's visible requests have ended. */
    long end(String user) {
        RequestRecords records = services.records();
        return forEachCid(user, (commit, request) -> records.end(commit, request, ClaimEnd.Reason.REMOVED));
    }

    /** Each request keeps its ID and its terms. The quota of its new user refuses none, because that would release its content. */
    void handOver(String from, String to) {
        RequestRecords records = services.records();
        var unused = forEachCid(from, (commit, old) -> {
            Request given = old.givenTo(to, Math.max(old.version() + 1, changes.nextVersion()));
            records.end(records.put(commit, given), old, ClaimEnd.Reason.UNKNOWN);
        });
    }

    private long forEachCid(String user, BiConsumer<Commit, Request> change) {
        services.indexer().refreshExactly();
        long changed = 0;
        Set<Cid> cids = new LinkedHashSet<>();
        try (Cursor<Request> all = services.rows().paged(user)) {
            for (Request request = all.next(); request != null; request = all.next()) {
                cids.add(request.cid());
                if (cids.size() == CIDS_AT_ONCE) {
                    changed += change(cids, user, change);
                    cids.clear();
                }
            }
        }
        return changed + change(cids, user, change);
    }

    private long change(Set<Cid> cids, String user, BiConsumer<Commit, Request> change) {
        List<CompletionStage<List<Request>>> running = cids.stream()
                .<CompletionStage<List<Request>>>map(cid -> services.workers()
                        .call(
                                RequestChanges.BUSY,
                                () -> changes.change(cid, () -> {
                                    List<Request> own = services.records().of(cid).stream()
                                            .filter(request -> request.user().equals(user))
                                            .toList();
                                    services.records().commit(own, change, DURABILITY);
                                    return own;
                                })))
                .toList();
        return running.stream()
                .flatMap(one ->
                        Waits.await(one, RequestRecords.WRITE_TIMEOUT, "changing the pin requests of " + user).stream())
                .filter(Request::isVisible)
                .count();
    }
}
