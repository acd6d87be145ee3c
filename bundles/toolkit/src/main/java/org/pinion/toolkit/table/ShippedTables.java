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
package org.pinion.toolkit.table;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.pinion.common.RecoverySecrets;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Users;
import org.pinion.spi.config.ClusterPolicy;
import org.pinion.spi.consensus.TrustRecord;

/** The policies of Pinion's own tables. They are listed here because restores and the consensus work without those bundles. Pure. */
final class ShippedTables {
    private static final TablePolicy WITHDRAWAL = new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true);
    private static final TablePolicy ADD_MISSING = new TablePolicy(TablePolicy.Restore.ADD_MISSING, false);
    private static final TablePolicy PASSING = new TablePolicy(TablePolicy.Restore.SKIP, false);
    private static final String NAMES = "names";
    private static final String NAME_HEAD = " head -";

    private ShippedTables() {}

    /** The policy of a row; null if its table is not one of Pinion's. */
    static @Nullable TablePolicy policy(String table, String key, byte[] value) {
        return switch (table) {
            // A policy must last as long as the withdrawals that it declares.
            case Users.REVOCATIONS_TABLE, "denylist", TrustRecord.ADMISSION_TABLE, TablePolicies.TABLE -> WITHDRAWAL;
            case TrustRecord.TABLE ->
                new String(value, StandardCharsets.UTF_8).equals("trusted") ? ADD_MISSING : WITHDRAWAL;
            // A shorter retention frees space.
            case ClusterPolicy.TABLE -> new TablePolicy(TablePolicy.Restore.REPLACE, true);
            case "request-ends", "user-unpins" -> new TablePolicy(TablePolicy.Restore.REPLACE, true);
            // A full peer must be able to start its own drain, and to pause what fills it.
            case "job-pauses", "peer-states", "repair", "members", "removed-members" ->
                new TablePolicy(TablePolicy.Restore.SKIP, true);
            case "rebalance", "sealing-holders", "webhooks-disabled" -> PASSING;
            case "token-uses", "history-readers", RecoverySecrets.TABLE -> ADD_MISSING;
            case ApiAuthentication.TABLE -> new TablePolicy(TablePolicy.Restore.ADD_MISSING, true);
            case NAMES -> ofName(key);
            case "users", "tokens", "requests", "quotas", "webhooks", TrustRecord.INVITERS_TABLE -> TablePolicy.DEFAULT;
            default -> null;
        };
    }

    /** A head records a follow, an unfollow or the removal of a name. Without it, saved versions that had ended would count again. */
    private static TablePolicy ofName(String key) {
        if (key.endsWith(NAME_HEAD)) {
            return new TablePolicy(TablePolicy.Restore.ADD_MISSING, true);
        }
        return key.endsWith(" status -") ? PASSING : TablePolicy.DEFAULT;
    }
}
