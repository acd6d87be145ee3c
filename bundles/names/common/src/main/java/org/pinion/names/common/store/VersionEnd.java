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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.Map;
import org.pinion.toolkit.table.RowFields;

/**
 * Says that a version or an attempt has ended. It is a row of its own, so that no concurrent write undoes it.
 *
 * @param id the {@link NameVersion#id} or the {@link PublishAttempt#claimId}
 */
public record VersionEnd(String id, Instant time, Cause cause) implements NameRow {
    /** Why it has ended. The names are stored. */
    public enum Cause {
        /** The name's own user has unpinned it. */
        OWNER,
        /** Somebody else has unpinned it, or it has expired. */
        OTHER,
        /** A newer version has released it, and has spared an older one. */
        REPLACED,
        /** It lives on under another name or with another user. */
        MOVED
    }

    /** The end by an unpin. */
    public VersionEnd(String id, Instant time, boolean byOwner) {
        this(id, time, byOwner ? Cause.OWNER : Cause.OTHER);
    }

    static VersionEnd read(String id, Map<?, ?> row) {
        return new VersionEnd(id, RowFields.time(row, "time"), Cause.valueOf(RowFields.text(row, "cause")));
    }

    @Override
    public Map<String, Object> row() {
        return Map.of("time", time.toEpochMilli(), "cause", cause.name());
    }
}
