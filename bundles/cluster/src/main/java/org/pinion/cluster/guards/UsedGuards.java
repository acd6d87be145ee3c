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
package org.pinion.cluster.guards;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.json.model.guards.GuardStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.GuardFiles;
import org.pinion.toolkit.internal.GuardMemory;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.DeclaredTables;
import org.pinion.toolkit.table.TablePolicies;

/** Follows the use of the guards, and keeps it in the peer's folder. Thread-safe; only {@link #save} blocks. */
final class UsedGuards implements GuardMemory {
    private final GuardFiles files;
    private final Job job;
    private final Object saving = new Object();
    private volatile List<Guard> tracked = List.of();
    private volatile Map<String, Set<Guard.Aspect>> remembered;
    private volatile boolean unsaved;
    private List<Guard> running = List.of();

    UsedGuards(GuardFiles files, Parts parts, Executors executors) {
        this.files = files;
        remembered = files.read();
        // A use that was inferred from rules has no marker yet.
        unsaved = !remembered.isEmpty();
        job = Job.define("guards.save", JobScope.EVERY_PEER, parts, executors).build(run -> {
            save();
            return Next.IDLE;
        });
        tracked = parts.all(Guard.class, this::guardsChanged);
        guardsChanged();
        DeclaredTables<String> rules = new DeclaredTables<>(parts, TablePolicies::guardOf);
        Job notice = Job.define("guards.rules", JobScope.EVERY_PEER, parts, executors)
                .needs(rules.storage())
                .build(run -> {
                    rules.inUse().forEach(this::expect);
                    return Next.IDLE;
                });
        rules.listen(notice::wake);
        notice.wake();
    }

    /** The cluster's rules bind a peer even if its bundle was stopped before the first one arrived. */
    private synchronized void expect(String guard) {
        if (!GuardMemory.isReady(running, guard)) {
            Map<String, Set<Guard.Aspect>> next = new TreeMap<>(remembered);
            next.putIfAbsent(guard, Set.of(Guard.Aspect.CONTENT));
            remember(next);
        }
    }

    @Override
    public Map<String, Set<Guard.Aspect>> remembered() {
        return remembered;
    }

    private void guardsChanged() {
        tracked.forEach(guard -> guard.listen(this::refresh));
        refresh();
    }

    private synchronized void refresh() {
        List<Guard> before = running;
        running = List.copyOf(tracked);
        Map<String, Set<Guard.Aspect>> next = new TreeMap<>(remembered);
        running.stream().filter(guard -> guard.use() == Guard.Use.UNUSED).forEach(guard -> next.remove(guard.name()));
        // A guard that is leaving may not have announced its use.
        Stream.concat(before.stream(), running.stream())
                .filter(guard -> guard.use() == Guard.Use.IN_USE)
                .forEach(guard -> next.put(guard.name(), guard.aspects()));
        remember(next);
    }

    private void remember(Map<String, Set<Guard.Aspect>> next) {
        if (!next.equals(remembered)) {
            remembered = next;
            unsaved = true;
        }
        if (unsaved) {
            job.wake();
        }
    }

    /** The running and the remembered guards, by name. */
    synchronized List<GuardStatus> list() {
        refresh();
        Map<String, Set<Guard.Aspect>> all = new TreeMap<>(remembered);
        running.forEach(guard -> all.put(guard.name(), guard.aspects()));
        return all.entrySet().stream()
                .map(guard -> new GuardStatus(
                        guard.getKey(),
                        state(guard.getKey()),
                        guard.getValue().stream()
                                .sorted()
                                .map(Guard.Aspect::text)
                                .toList()))
                .toList();
    }

    private String state(String name) {
        Set<Guard.Aspect> aspects = remembered.get(name);
        if (GuardMemory.isReady(running, name)) {
            return aspects == null ? "unused" : "in-use";
        }
        if (aspects == null) {
            return "starting";
        }
        return aspects.isEmpty() ? "off" : "absent";
    }

    /** Ends the refusals for an absent guard until it runs again. */
    synchronized void switchOff(String name) {
        refresh();
        if (GuardMemory.isReady(running, name)) {
            throw new HttpStatusException(
                    409, "the guard " + name + " is running; remove its rules instead, or stop its bundle first");
        }
        if (!remembered.containsKey(name) && !name.equals(QUOTA)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "no guard \"" + name + "\" is in use on this peer; \"ipfs-cluster-ctl guards ls\" lists them");
        }
        Map<String, Set<Guard.Aspect>> next = new TreeMap<>(remembered);
        next.put(name, Set.of());
        remember(next);
    }

    /** Stores the changes, or fails with {@code STORAGE}. */
    void save() {
        synchronized (saving) {
            if (!unsaved) {
                return;
            }
            unsaved = false;
            try {
                files.write(remembered);
            } catch (IOException | UncheckedIOException e) {
                unsaved = true;
                throw new ClusterException(
                        ErrorCode.STORAGE,
                        "a change of the guards in use applies, but a restart would undo it: " + e
                                + "; make the peer's folder writable",
                        e);
            }
        }
    }
}
