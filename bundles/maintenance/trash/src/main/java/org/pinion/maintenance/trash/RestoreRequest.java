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
package org.pinion.maintenance.trash;

import java.time.InstantSource;
import java.util.List;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;

/**
 * What the parts of one {@code trash restore} share. For one thread at a time.
 *
 * @param force whether content is restored although no copy is known
 * @param dryRun whether nothing is written
 * @param isAdmitted as in {@link org.pinion.toolkit.claim.UndoRules.Restore}
 */
record RestoreRequest(
        TrashScope scope,
        TrashedShards shards,
        InstantSource clock,
        boolean force,
        boolean dryRun,
        boolean isAdmitted) {
    static final String RESTORE = "restore";
    static final String REMOVE = "remove";
    static final String REFUSE = "refuse";

    /** The dry run that finds out what cannot return, apart from the quota. */
    RestoreRequest asPlan() {
        return new RestoreRequest(scope, shards, clock, force, true, true);
    }

    RestoreRequest admitted() {
        return new RestoreRequest(scope, shards, clock, force, dryRun, true);
    }

    /** See {@link RestoreContent#of}. */
    RestoreContent content(TrashedPin trashed, String advice) {
        return RestoreContent.of(trashed, shards, force ? null : advice, clock.instant());
    }

    /** The line for a pin or a claim that has returned, or would. */
    TrashRestoreResult restored(Pin pin, String label, RestoreContent content, String remark) {
        boolean hasExpired = pin.isExpired(clock.instant());
        String message = (dryRun ? "would restore " : "restored ")
                + label
                + content.source()
                + (hasExpired ? "; it had expired, so it has no expiry now" : "")
                + (remark.isEmpty() || (hasExpired && remark.contains("no expiry")) ? "" : "; " + remark);
        return new TrashRestoreResult(
                pin.cid(),
                pin.options().name(),
                !dryRun,
                scope.cluster().names(content.holders()),
                hasExpired,
                message,
                RESTORE);
    }

    /** A line that has restored nothing. */
    static TrashRestoreResult line(Pin pin, String action, String message) {
        return new TrashRestoreResult(pin.cid(), pin.options().name(), false, List.of(), false, message, action);
    }

    static ClusterException stoppedBy(ClusterException e) {
        String reason = (e.getCause() instanceof ClusterException cause ? cause : e).getMessage();
        return new ClusterException(e.code(), "the restore stopped: " + reason + "; the rest is still in the trash", e);
    }
}
