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
package org.pinion.spi.access.internal;

import org.pinion.spi.access.Caller;

/** Records who changed what on this peer. Any thread. */
public interface AuditLog {
    /** The action of an entry that says what anybody may read from now on. It is recorded whatever {@link #records} says. */
    String PUBLIC_ACCESS_CHANGED = "PublicAccessChanged";

    /** Appends an entry with the current time. It never blocks and never throws. */
    void record(AuditEntry entry);

    /** Whether this caller's requests are recorded now, so that a hot path need not build an entry. Never blocks. */
    default boolean records(Caller caller) {
        return true;
    }
}
