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
package org.pinion.config.live;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Replaces the implementation of a component type. The new component starts before the old one stops, except for the monitor,
 * which hands its metrics over when it stops. If the new component does not start, the old one stays active.
 */
final class ComponentSwapper {
    private static final Duration START_LIMIT = Duration.ofSeconds(10);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
    private static final List<String> SWAPPABLE = List.of("allocator", "ipfs_connector", "monitor", "pin_tracker");

    private final SectionPublisher publisher;
    private final ComponentWatch components;
    private final ConfigLog log;

    /**
     * A validated swap.
     *
     * @param type the type's key in service.json
     * @param name the new component's key below it
     * @param pid the new component's PID
     * @param from the section that is active now
     */
    record Request(String type, String name, String pid, ActiveSection from) {}

    ComponentSwapper(SectionPublisher publisher, ComponentWatch components, ConfigLog log) {
        this.publisher = publisher;
        this.components = components;
        this.log = log;
    }

    static boolean isSwappable(String type) {
        return SWAPPABLE.contains(type);
    }

    /** Validates a swap; throws {@code BAD_REQUEST} with the reason. */
    Request request(String typeName, String implementation, ConfigRevision running) {
        String type = type(typeName);
        String name = type.equals("pin_tracker") && implementation.equals("map") ? "maptracker" : implementation;
        String pid = Schema.pid(type, name);
        List<String> pids = components.pids();
        if (!pids.contains(pid)) {
            running.selection().features().advice(type + "." + name).ifPresent(advice -> {
                throw invalid(advice);
            });
            String prefix = "org.pinion." + type.replace("_", "") + ".";
            List<String> installed = pids.stream()
                    .filter(other -> other.startsWith(prefix))
                    .map(other -> other.substring(prefix.length()))
                    .toList();
            throw invalid("no bundle provides " + typeName + " " + implementation + "; installed: "
                    + (installed.isEmpty() ? "none" : String.join(", ", installed)));
        }
        ActiveSection from = running.selection().active().values().stream()
                .filter(section -> section.type().equals(type))
                .findFirst()
                .orElseThrow(() -> invalid("no " + typeName + " is active"));
        if (from.pid().equals(pid)) {
            throw invalid(typeName + ": " + implementation + " is already active");
        }
        return new Request(type, name, pid, from);
    }

    private static String type(String typeName) {
        String plain = typeName.replace("_", "");
        for (String type : SWAPPABLE) {
            if (type.replace("_", "").equals(plain)) {
                return type;
            }
        }
        if (plain.equals("consensus")) {
            throw invalid(
                    "the consensus is swapped on all members together, with 'ipfs-cluster-ctl peers swap consensus NAME'");
        }
        if (plain.equals("datastore")) {
            throw invalid("the " + plain + " component cannot be swapped in a running peer, because its data has to be"
                    + " copied; name the other one in service.json and restart the peer. bundle:update installs"
                    + " a new version of the same component");
        }
        if (Schema.MANY.contains(plain)) {
            throw invalid("several components of type " + plain + " run at once; add one with cluster:config-set "
                    + plain + ".NAME '{}' and remove one with cluster:config-set " + plain + ".NAME null");
        }
        throw invalid("no type " + typeName + "; these can be swapped: "
                + SWAPPABLE.stream().map(type -> type.replace("_", "")).collect(Collectors.joining(", ")));
    }

    /** Performs the swap and returns one line that reports it. */
    String swap(Request request, ActiveSection to) {
        try {
            if (request.type.equals("monitor")) {
                stopThenStart(request.from, to);
            } else {
                startThenStop(request.from, to);
            }
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.INTERNAL, "cannot update Config Admin: " + e.getMessage(), e);
        }
        String line = to.label() + " replaced " + request.from.label();
        log.changed(line);
        return line;
    }

    private void startThenStop(ActiveSection from, ActiveSection to) throws IOException {
        ComponentWatch.Lease lease = start(from, to);
        try (lease) {
            stop(from);
        }
    }

    private void stopThenStart(ActiveSection from, ActiveSection to) throws IOException {
        stop(from);
        try {
            start(from, to).close();
        } catch (ClusterException e) {
            publisher.put(from);
            throw e;
        }
    }

    private ComponentWatch.Lease start(ActiveSection from, ActiveSection to) throws IOException {
        publisher.put(to);
        try {
            return components.awaitActive(to, START_LIMIT);
        } catch (ClusterException e) {
            publisher.remove(to.pid());
            throw new ClusterException(ErrorCode.UNAVAILABLE, from.label() + " stays active: " + e.getMessage(), e);
        }
    }

    private void stop(ActiveSection section) throws IOException {
        publisher.remove(section.pid());
        if (!components.awaitStopped(section, STOP_LIMIT)) {
            log.notStopped(section.label(), STOP_LIMIT.toSeconds());
        }
    }

    private static ClusterException invalid(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
    }
}
