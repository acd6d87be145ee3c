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

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.PinNames;

/** Publishes an event on every peer when a name begins or ceases to keep content. Calls must not overlap; never blocks. */
final class VersionEvents {
    private final Part<EventLog> events;

    /** The first call reports the records that were there already. */
    private boolean isLoaded;

    VersionEvents(Parts parts) {
        events = parts.of(EventLog.class);
    }

    void publish(List<NameStore.Change> changes) {
        EventLog log = events.now();
        if (isLoaded && log != null) {
            for (NameStore.Change change : changes) {
                keptOnlyBy(change.after(), change.before())
                        .forEach(version -> log.publish(event(PinNames.ADDED, " keeps ", version)));
                keptOnlyBy(change.before(), change.after())
                        .forEach(version -> log.publish(event(PinNames.REMOVED, " has released ", version)));
            }
        }
        isLoaded = true;
    }

    private static Stream<NameVersion> keptOnlyBy(VersionHistory one, VersionHistory other) {
        List<Cid> others = other.kept();
        return one.keptVersions().stream().filter(version -> !others.contains(version.cid()));
    }

    private static Event event(String type, String verb, NameVersion version) {
        String message =
                "the name " + ContentReferences.quote(version.policy().terms().name()) + verb + version.cid();
        return new Event(
                type, Map.of("user", version.owner(), "cid", version.cid(), "pin", version.pin(), "message", message));
    }
}
