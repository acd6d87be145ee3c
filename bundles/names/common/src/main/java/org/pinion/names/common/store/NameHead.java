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
import java.util.Optional;
import org.pinion.toolkit.table.RowFields;

/**
 * The operator's last decision about a whole name. Versions end by this record and never by a deletion, because a record that is
 * absent may only be late.
 *
 * @param since versions up to this sequence belong to a name that was removed
 * @param stopped whether a follow has ended, so that none of its versions counts
 * @param policy of a follow
 */
public record NameHead(long since, boolean stopped, Instant time, VersionPolicy policy) implements NameRow {
    static NameHead read(Map<?, ?> row) {
        return new NameHead(
                RowFields.number(row, "since"),
                RowFields.flag(row, "stopped"),
                RowFields.time(row, "time"),
                VersionPolicy.read(row)
                        .withEncodedInheritance(row.get(Inheritance.FIELD) instanceof byte[] encoded ? encoded : null));
    }

    /** This head under another policy. */
    NameHead withPolicy(VersionPolicy changed) {
        return new NameHead(since, stopped, time, changed);
    }

    /**
     * This head of a follow with the settings that it has left out. It has replaced the head that had them, so they come from a version. A
     * pending head of a peer that knew the follow may have an outdated {@code keep}, and the higher one counts.
     */
    NameHead inheritingFrom(NameVersion version) {
        VersionPolicy resolved = policy.inheritingFrom(version.policy());
        int keep = policy.inheritance().isPending()
                ? Math.max(resolved.keep(), version.policy().keep())
                : resolved.keep();
        return withPolicy(new VersionPolicy(keep, resolved.ttl(), resolved.terms(), resolved.inheritance()));
    }

    @Override
    public Map<String, Object> row() {
        Map<String, Object> row = policy.newRow();
        row.putAll(Map.of("since", since, "stopped", stopped, "time", time.toEpochMilli()));
        Optional.ofNullable(policy.encodeInheritance()).ifPresent(encoded -> row.put(Inheritance.FIELD, encoded));
        return row;
    }
}
