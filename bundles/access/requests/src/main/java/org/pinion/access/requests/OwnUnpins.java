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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.toolkit.internal.SelfService;

/** Ends requests at their user's wish, and notes that for {@link RequestUndo}. Blocks; any thread. */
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
            records.end(
                    ending,
                    SelfService.of(services.parts()).restore()
                            ? note(ending.stream().filter(Request::holdsPin).toList())
                            : null);
            return ending;
        });
    }

    private UnpinRecords.@Nullable Row note(List<Request> ending) {
        Request shown = OwnPins.shown(ending);
        return shown == null
                ? null
                : new UnpinRecords.Row(
                        shown.cid(),
                        services.executors().clock().millis(),
                        services.pins().size(shown),
                        ending.stream().map(Request::version).toList());
    }
}
