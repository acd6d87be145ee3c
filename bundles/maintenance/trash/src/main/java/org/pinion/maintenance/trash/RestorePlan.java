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

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.text.ReportTexts;

/** What a restore to a time would do, so that it can refuse before it has changed anything. For one thread at a time; blocks. */
final class RestorePlan {
    private final TrashScope scope;
    private final Part<ByteQuotas> quotas;
    private final boolean acceptsPart;

    /** The bytes that each user keeps afterwards, less those that they keep now. */
    private final Map<String, Long> growth = new TreeMap<>();

    private long steps;
    private long refusals;
    private long removals;

    /** With {@code acceptsPart}, the user wants the rest although something cannot return. */
    RestorePlan(TrashScope scope, Part<ByteQuotas> quotas, boolean acceptsPart) {
        this.scope = scope;
        this.quotas = quotas;
        this.acceptsPart = acceptsPart;
    }

    boolean acceptsPart() {
        return acceptsPart;
    }

    long steps() {
        return steps;
    }

    boolean hasRemovals() {
        return removals > 0;
    }

    /** Adds a step with the line of its dry run. */
    void add(ClaimHistory.Step step, TrashRestoreResult line) {
        steps++;
        if (RestoreRequest.REFUSE.equals(line.action())) {
            refusals++;
            return;
        }
        Claim claim = step.claim();
        boolean removes = step.action() == ClaimHistory.Action.RELEASE;
        removals += removes ? 1 : 0;
        // A name keeps its earlier versions, so its own switch checks the quota.
        if (!scope.isPin(claim) && !claim.user().isEmpty()) {
            growth.merge(claim.user(), (removes ? 0 : Math.max(0, claim.bytes())) - step.displacedBytes(), Long::sum);
        }
    }

    /** Throws if the restore must not begin. Otherwise it returns whether its result fits into the quotas. */
    boolean check(boolean isDryRun) {
        String unchanged = isDryRun ? "nothing would change" : "nothing was changed";
        if (refusals > 0 && !acceptsPart) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    refusals + " of " + ReportTexts.pins(steps) + " cannot be restored, so " + unchanged
                            + "; --partial goes on without them");
        }
        Optional<String> excess =
                growth.keySet().stream().flatMap(user -> excess(user).stream()).findFirst();
        if (excess.isPresent() && !acceptsPart) {
            throw new QuotaExceededException(
                    excess.get() + ", so " + unchanged
                            + "; ask an administrator for a larger quota, or restore what fits with --partial",
                    "bytes");
        }
        return excess.isEmpty();
    }

    private Optional<String> excess(String user) {
        long more = growth.getOrDefault(user, 0L);
        return more <= 0
                ? Optional.empty()
                : quotas.get()
                        .allowance(user)
                        .filter(quota -> more > quota.allowedBytes() - quota.usedBytes())
                        .map(quota -> "the result would take " + ReportTexts.size(quota.usedBytes() + more)
                                + ", and the quota of " + user + " is " + ReportTexts.size(quota.allowedBytes()));
    }
}
