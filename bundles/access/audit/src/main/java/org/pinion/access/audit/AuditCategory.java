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
package org.pinion.access.audit;

import java.util.Locale;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;

/** The parts of the log. Each has its own limits, so that a flood of one kind cannot displace the others. */
enum AuditCategory {
    /** Changes by administrators and operators. */
    ADMIN('a', 40, 16_384),
    /** Changes by other users. */
    USER('u', 40, 16_384),
    /** Refused requests of authenticated callers. */
    REFUSED('r', 10, 2_048),
    /** Requests without valid credentials. */
    ANONYMOUS('n', 10, 256);

    private final byte storedAs;
    private final int percent;
    private final int maxBuffered;

    AuditCategory(char storedAs, int percent, int maxBuffered) {
        this.storedAs = (byte) storedAs;
        this.percent = percent;
        this.maxBuffered = maxBuffered;
    }

    /** A request that failed with a server error counts as a change, because it may have taken effect. */
    static AuditCategory of(AuditEntry entry) {
        if (entry.caller().kind() == Caller.Kind.ANONYMOUS) {
            return ANONYMOUS;
        }
        if (AuditRow.result(entry.status()).equals(AuditRow.REFUSED)) {
            return REFUSED;
        }
        return entry.caller().role() == Role.ADMIN ? ADMIN : USER;
    }

    /** Its share of the size of the whole log, in bytes. */
    long maxBytes(long logBytes) {
        return logBytes / 100 * percent;
    }

    /** How many entries may wait in memory for the next write. */
    int maxBuffered() {
        return maxBuffered;
    }

    byte storedAs() {
        return storedAs;
    }

    byte packedAs() {
        return (byte) Character.toUpperCase(storedAs);
    }

    boolean isChange() {
        return this == ADMIN || this == USER;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
