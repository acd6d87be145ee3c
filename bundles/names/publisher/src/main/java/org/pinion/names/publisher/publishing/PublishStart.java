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
package org.pinion.names.publisher.publishing;

import java.time.Instant;
import java.util.Objects;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * When a publish or a rollback began, which is before its upload. It must not replace the version of a run that began later.
 *
 * @param seenSequence the versions up to it existed then, whatever the clocks of their peers say
 */
public record PublishStart(Instant time, long seenSequence) {
    /** Throws 409 if a run that began later has made other content live. */
    void checkNotOvertaken(VersionHistory history, Cid content) {
        NameVersion live = history.live().orElse(null);
        if (live != null
                && live.sequence() > seenSequence
                && !live.cid().equals(content)
                && Objects.requireNonNullElse(live.notes().began(), live.time()).isAfter(time)) {
            throw new HttpStatusException(
                    409,
                    "a run that began later has overtaken this one, and " + history.name() + " is now " + live.cid()
                            + " (" + history.details(live).label() + "); run the command again to replace that");
        }
    }
}
