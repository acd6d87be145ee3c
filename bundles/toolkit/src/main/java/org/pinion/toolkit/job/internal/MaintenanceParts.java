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
package org.pinion.toolkit.job.internal;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobBuilder;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.query.Queries;

/** This peer and the components that all maintenance works with. Each of them may be absent for a while. Any thread. */
public class MaintenanceParts {
    public final PeerId self;
    public final Executors executors;
    public final Part<Datastore> store;
    public final Part<PinState> state;
    public final Part<PeerNames> names;
    public final Queries queries;
    public final GroupScans scans;

    private final Parts parts;
    private final Part<PinSizes> sizes;
    private final Part<EventLog> events;

    /** Its parts and jobs end when {@code parts} is closed. */
    public MaintenanceParts(PeerId self, Executors executors, Parts parts) {
        this.self = self;
        this.executors = executors;
        this.parts = parts;
        store = parts.of(Datastore.class);
        state = parts.of(PinState.class);
        names = parts.of(PeerNames.class);
        sizes = parts.of(PinSizes.class);
        events = parts.of(EventLog.class);
        queries = new Queries(parts);
        scans = new GroupScans(parts, executors);
    }

    /** Any other component. A caller on a hot path keeps the part in a field. */
    public final <T> Part<T> of(Class<T> type) {
        return parts.of(type);
    }

    /** Begins the definition of a job. */
    public final JobBuilder job(String name, JobScope scope) {
        return Job.define(name, scope, parts, executors);
    }

    /** A new scan of the pin set. */
    public final Scan<Cid, Pin> allPins() {
        return Scan.ofPins(parts, executors);
    }

    /** The time of the wall clock. */
    public final Instant now() {
        return executors.clock().instant();
    }

    /** The bytes of one copy; 0 if they are unknown. May block on the disk. */
    public final long size(Cid cid) {
        PinSizes known = sizes.now();
        return known == null ? 0 : known.size(cid).orElse(0);
    }

    /** The name of a peer, or its ID. Never blocks. */
    public final String name(PeerId peer) {
        PeerNames known = names.now();
        return known == null ? peer.toString() : known.name(peer);
    }

    /** The sorted names of peers. Never blocks. */
    public final List<String> namesOf(Collection<PeerId> peers) {
        return peers.stream().map(this::name).sorted().toList();
    }

    /** Publishes an event with a message and further fields, if this peer has an event log. Never blocks. */
    public final void publish(String type, String message, Map<String, Object> details) {
        EventLog log = events.now();
        if (log != null) {
            Map<String, Object> fields = new LinkedHashMap<>(details);
            fields.put("message", message);
            log.publish(new Event(type, fields));
        }
    }
}
