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

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.internal.SelfService;

/** Ends requests at their user's wish. The user can undo that only if self-service was on then. Blocks; any thread. */
final class OwnUnpins {
    private final RequestServices services;
    private final RequestRecords records;
    private final RequestChanges changes;

    OwnUnpins(RequestServices services, RequestChanges changes) {
        this.services = services;
        records = services.records();
        this.changes = changes;
    }

    /** Ends those of a user's requests for a CID that pass a test, and returns them. */
    List<Request> unpin(String user, Cid cid, Predicate<Request> selected) {
        return changes.change(cid, () -> {
            List<Request> ending =
                    records.of(cid, user).stream().filter(selected).toList();
            services.indexer().beforeEnding(ending);
            List<Request> sized = ending.stream()
                    .map(request -> request.withSize(services.pins().size(request)))
                    .toList();
            ClaimEnd.Reason reason =
                    SelfService.of(services.parts()).restore() ? ClaimEnd.Reason.DELETED : ClaimEnd.Reason.UNKNOWN;
            (sized.size() == 1 ? services.pins().removalWith(sized.get(0)) : Optional.<DerivedPin>empty())
                    .ifPresentOrElse(
                            removal -> records.endWithPin(sized.get(0), reason, removal),
                            () -> records.end(sized, reason));
            return ending;
        });
    }
}
