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
package org.pinion.webhooks;

import java.time.Instant;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/**
 * The row that disables the target with its key as ID. It has a table of its own, because rewriting the target could undo a concurrent
 * removal.
 */
record DisabledTarget(Instant since) {
    /** A lost row costs one request, which the receiver answers with 410 again. */
    static final Table<DisabledTarget> TABLE = Table.of("webhooks-disabled", RowCodec.json(DisabledTarget.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, false))
            .unreadableAs(id -> new DisabledTarget(Instant.EPOCH));

    static String explain(WebhookTarget target) {
        return "the " + target
                + " is disabled, because its receiver answered 410; repair the receiver and run \"webhooks enable "
                + target.name() + "\", or remove the webhook";
    }
}
