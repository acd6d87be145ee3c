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

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Role;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.UndoRules;

/** Brings ended requests back as new versions. Blocks; any thread. */
final class RequestUndo implements UndoRules {
    private final RequestServices services;
    private final RequestRecords records;
    private final RequestChanges changes;

    RequestUndo(RequestServices services, RequestChanges changes) {
        this.services = services;
        records = services.records();
        this.changes = changes;
    }

    private Optional<Request> requestOf(Claim ended) {
        return records.table().end(ended.key()).flatMap(RequestRecords::restorable);
    }

    @Override
    public Standing standing(Claim ended) {
        return requestOf(ended)
                        .filter(request -> request.isVisible() && !isBack(request) && !hasEndedAgain(request, ended))
                        .isPresent()
                ? Standing.FREE
                : Standing.OBSOLETE;
    }

    private boolean hasSuccessor(Request ended) {
        return records.of(ended.cid()).stream().anyMatch(other -> other.succeeds(ended));
    }

    /** Whether it has been restored, made again, handed over, or taken over by its name. */
    private boolean isBack(Request ended) {
        return hasSuccessor(ended)
                || services.versions().of(ended.cid(), ended.user()).stream()
                        .anyMatch(version -> version.pin()
                                .options()
                                .name()
                                .equals(ended.pin().options().name()));
    }

    /** Of several ended versions of a request, the newest returns. A user can undo only their own unpins, so no other end hides those. */
    private boolean hasEndedAgain(Request ended, Claim claim) {
        return !records.ends(ended.cid(), ended.version() + 1)
                .filter(end -> RequestRecords.restorable(end)
                                .filter(later -> later.succeeds(ended))
                                .isPresent()
                        && (!isOwnUnpin(claim) || isOwnUnpin(end.claim())))
                .take(1)
                .isEmpty();
    }

    private static boolean isOwnUnpin(Claim claim) {
        ClaimEnd end = claim.end();
        return end != null && end.reason() == ClaimEnd.Reason.DELETED;
    }

    @Override
    public String restore(Claim claim, Restore how) {
        return services.pins().locked(claim.cid(), () -> {
            Request ended = requestOf(claim)
                    .filter(Request::isVisible)
                    .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, "it has just left the trash"));
            if (isBack(ended)) {
                return "";
            }
            if (hasEndedAgain(ended, claim)) {
                throw new ClusterException(
                        ErrorCode.NOT_FOUND, "a newer version of the pin has ended since; restore that one");
            }
            boolean isExpired =
                    ended.pin().isExpired(services.executors().clock().instant());
            Request successor = records.successor(isExpired ? ended.withoutExpiry() : ended);
            Quota quota = how.caller().role().includes(Role.MANAGE)
                    ? Quota.NONE
                    : services.quotas().of(ended.user());
            changes.restore(successor, wish(ended, how), quota, how.isDryRun());
            if (!how.isDryRun()) {
                withdrawUndo(ended);
            }
            return isExpired ? "it has no expiry now" : "";
        });
    }

    private RequestChanges.Wish wish(Request ended, Restore how) {
        Pin content = how.content();
        // The allocator completes the holders, which may be fewer than the request needs.
        Pin preferring = content.withAllocations(List.of())
                .withOptions(content.options().toBuilder()
                        .userAllocations(content.allocations())
                        .build());
        // Without a copy the request is unfinished.
        long bytes = content.allocations().isEmpty() ? Request.UNKNOWN : Math.max(Request.UNKNOWN, ended.size());
        return new RequestChanges.Wish(preferring, null, bytes, how.parts());
    }

    /** The user could otherwise undo an operator's unpin of the restored request too. */
    private void withdrawUndo(Request restored) {
        records.commit(
                records.ends(restored.cid(), 0)
                        .filter(end -> isOwnUnpin(end.claim())
                                && RequestRecords.restorable(end)
                                        .filter(restored::succeeds)
                                        .isPresent())
                        .take(Integer.MAX_VALUE),
                (commit, end) -> records.table()
                        .changeEnd(commit, end.withEnd(new ClaimEnd(end.claim().endedAt(), ClaimEnd.Reason.UNKNOWN))),
                RecordCommit.Durability.LOCAL);
    }

    @Override
    public boolean revive(Claim ended, @Nullable Instant now) {
        return services.pins().locked(ended.cid(), () -> {
            Optional<Request> kept = requestOf(ended);
            kept.filter(request -> request.isVisible()
                            && (now == null || !request.pin().isExpired(now))
                            && !hasSuccessor(request))
                    .ifPresent(
                            request -> records.put(records.successor(now == null ? request.withoutExpiry() : request)));
            return kept.isPresent();
        });
    }
}
