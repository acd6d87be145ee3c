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
package org.pinion.names.common.owners;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.access.Caller;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.TrashReach;
import org.pinion.toolkit.table.TableRows;

/** The versions of one sort of names as a kind of claim. A bundle adds how its names are found and changed. Any thread. */
public abstract class VersionKind implements ClaimKind {
    final Parts parts;
    final Executors executors;
    private final Traits traits;
    private final VersionClaims claims;
    private final String tableName;
    private @Nullable VersionUndo undo;

    /** Only the keys of {@code table} are read. */
    @SuppressWarnings("this-escape") // VersionClaims only stores the reference
    protected VersionKind(Traits traits, TableRows<?> table, Parts parts, Executors executors) {
        this.traits = traits;
        this.parts = parts;
        this.executors = executors;
        claims = new VersionClaims(this, table);
        tableName = table.name();
    }

    @Override
    public final Traits traits() {
        return traits;
    }

    @Override
    public final Optional<ClaimRecords> records() {
        return Optional.of(claims);
    }

    @Override
    public final synchronized Optional<UndoRules> undo() {
        if (undo == null) {
            undo = new VersionUndo(this);
        }
        return Optional.of(undo);
    }

    @Override
    public final Optional<BackupRules> backup() {
        return traits.hasCurrent() ? Optional.of(new SavedVersions(this, claims, tableName)) : Optional.empty();
    }

    final Instant now() {
        return executors.clock().instant();
    }

    /** As {@link TrashReach#reach}. Without the ledger nothing is pruned or restored, so the minimum does no harm. */
    final Duration reach(Duration atLeast) {
        TrashReach trash = parts.of(TrashReach.class).now();
        return trash == null ? atLeast : trash.reach(atLeast);
    }

    /** The store, which may first have to be loaded. */
    protected abstract NameStore store();

    /** Null while the store has not been needed; its versions are then unknown owners, which keep their pins. Never blocks. */
    protected abstract @Nullable NameStore storeIfLoaded();

    /** Whether a name of the table is of this kind. Never blocks. */
    protected abstract boolean covers(String name);

    /** Whether the owners that take the place of {@link org.pinion.spi.owner.OwnerMarks#UNLISTED_VERSIONS} are all visible. */
    protected boolean listsAllVersions() {
        return false;
    }

    /** The user of the name to which a version belongs. */
    protected abstract String user(String name, String versionOwner);

    /** The name of the plain pin as which a displaced version returns. */
    protected String plainName(Claim version) {
        return version.label();
    }

    /** Throws unless the caller may give a name content. */
    protected abstract void checkMayChange(String name, Caller caller);

    /** Makes the content of an earlier version live through the ordinary switch, and returns when that is done. */
    protected abstract void switchBack(VersionHistory history, NameVersion version, UndoRules.Restore how);

    /** Ends all versions of a name, as its user would. */
    protected abstract void remove(VersionHistory history);
}
