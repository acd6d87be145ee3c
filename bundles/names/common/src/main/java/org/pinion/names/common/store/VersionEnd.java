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

/**
 * Says that a version or an attempt was unpinned or has expired. It is a row of its own, so that no concurrent write undoes it.
 *
 * @param id the {@link NameVersion#id} or the {@link PublishAttempt#claimId}
 * @param byOwner whether the name's own user has asked for it, and may therefore undo it
 */
public record VersionEnd(String id, Instant time, boolean byOwner) implements NameRow {
    static VersionEnd read(String id, Map<?, ?> row) {
        return new VersionEnd(id, RowFields.time(row, "time"), RowFields.flag(row, "by_owner"));
    }

    @Override
    public Map<String, Object> row() {
        return Map.of("time", time.toEpochMilli(), "by_owner", byOwner);
    }
}
