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
package org.pinion.names.publisher.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.names.common.store.NameHead;
import org.pinion.names.common.store.NameRow;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.internal.RestoreRule;

/** Undoes the removals and unfollows that came after a backup, which would otherwise end its versions again. It never ends a name. */
public final class NameRestore implements RestoreRule {
    private final NameStore store;

    public NameRestore(NameStore store) {
        this.store = store;
    }

    @Override
    public String table() {
        return SiteNamespace.TABLE_NAME;
    }

    @Override
    public List<ClusterRecord> overrides(Cursor<ClusterRecord> saved) {
        store.readAll();
        Map<String, NameHead> heads = new HashMap<>();
        Set<String> withVersions = new HashSet<>();
        saved.forEach(record -> {
            String name = NameStore.nameOf(record.key());
            // Only a name with a head can have ended, which also bounds what is kept here.
            NameRow row = store.get(name).head().isPresent() ? read(record) : null;
            if (row instanceof NameHead head) {
                heads.put(name, head);
            } else if (row instanceof NameVersion) {
                withVersions.add(name);
            }
        });
        List<ClusterRecord> revived = new ArrayList<>();
        for (VersionHistory history : store.all()) {
            String name = history.name();
            history.head()
                    .flatMap(current -> earlierHead(history, current, heads.get(name), withVersions.contains(name)))
                    .ifPresent(head -> revived.add(store.record(name, head)));
        }
        return revived;
    }

    private static Optional<NameHead> earlierHead(
            VersionHistory history, NameHead current, @Nullable NameHead saved, boolean hasSavedVersions) {
        if (saved != null) {
            boolean endedSince =
                    history.isFollow() ? current.stopped() && !saved.stopped() : saved.since() < current.since();
            return endedSince ? Optional.of(saved) : Optional.empty();
        }
        // A name gets its first head when it is removed.
        boolean removedSince =
                !history.isFollow() && hasSavedVersions && history.live().isEmpty();
        return removedSince ? Optional.of(new NameHead(0, false, current.time(), current.policy())) : Optional.empty();
    }

    private static @Nullable NameRow read(ClusterRecord record) {
        try {
            return NameStore.decode(record.key(), record.value());
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }
}
