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
package org.pinion.names.pins;

import org.pinion.names.common.store.NameRow;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.Namespace;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.VersionedName;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/** The names of pins. Their versions can be unpinned like any pin. The limits bound the records, which every peer holds in memory. */
enum PinNamespace implements Namespace {
    INSTANCE;

    static final String TABLE_NAME = "pin-names";

    private static final int MAX_NAMES = 10_000;
    private static final int MAX_NAMES_OF_USER = 2_000;
    private static final int MAX_ROWS = NameStore.MAX_ROWS / 2;
    private static final int MAX_VERSIONS_OF_USER = MAX_ROWS / 2;
    private static final int HISTORY_LENGTH = 10;
    private static final String REMEDY =
            "; remove some with \"versions rm\", after which they count for another week or the retention of the trash, or add without --replace";

    /** An unreadable row is like one that has not arrived: no pin is released without a row that says so. */
    private static final Table<NameRow> TABLE = Table.of(TABLE_NAME, NameStore.CODEC)
            // An unpin has to work on a full disk.
            .withPolicyForKeys(NameStore.END_SUFFIX, new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
            .skipUnreadable();

    @Override
    public Table<NameRow> table() {
        return TABLE;
    }

    @Override
    public String ownerKind(String name) {
        return VersionedName.PIN_VERSION;
    }

    @Override
    public String protection(String name, boolean isAttempt) {
        return "";
    }

    @Override
    public String prefixOf(String user) {
        return VersionedName.digest(user);
    }

    @Override
    public int historyLength() {
        return HISTORY_LENGTH;
    }

    @Override
    public void checkCapacity(NameStore store) {
        checkLimit("the cluster", store.nameCount(), MAX_NAMES, "names with versions");
    }

    /** Throws {@code TOO_LARGE} unless a name may get another version. */
    void checkCapacity(NameStore store, PinName name) {
        checkLimit("the cluster", store.rowCount(), MAX_ROWS, "records of versions");
        if (!name.user().isEmpty()) {
            int versions = store.ofUser(name.user()).stream()
                    .mapToInt(history -> history.allVersions().size())
                    .sum();
            checkLimit(name.user(), versions, MAX_VERSIONS_OF_USER, "kept and released versions");
        }
        if (store.get(name.key()).isEmpty()) {
            checkCapacity(store);
            if (!name.user().isEmpty()) {
                checkLimit(name.user(), store.ofUser(name.user()).size(), MAX_NAMES_OF_USER, "names with versions");
            }
        }
    }

    private static void checkLimit(String subject, int count, int limit, String things) {
        if (count >= limit) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    subject + " has " + count + " " + things + ", and the limit is " + limit + REMEDY);
        }
    }
}
