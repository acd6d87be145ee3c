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
package org.pinion.maintenance.trash;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.state.PinState;

/** Finds the pins that the arguments of a command name, and the parts of sharded pins. For one thread at a time; blocks. */
final class TrashSelection {
    private static final int MAX_NAMED = 5;

    private final ClusterTrash cluster;
    private final TrashView visible;
    private final Predicate<Cid> isPinned;
    private final PinState state;
    private final NodeCopies copies;
    private final Function<String, Cid> paths;

    /**
     * The parts of a sharded pin that are not in the pin set.
     *
     * @param found those in the trash: the cluster DAG first, then the shards
     * @param missing the shards that are not in the trash either
     */
    record ShardedParts(List<TrashedPin> found, int missing) {}

    /** Selects among {@code own}, or among all unpins if that is null. {@code paths} follows a path to the CID at its end. */
    TrashSelection(
            ClusterTrash cluster,
            @Nullable UserTrash own,
            PinState state,
            NodeCopies copies,
            Function<String, Cid> paths) {
        this.paths = paths;
        this.cluster = cluster;
        this.state = state;
        this.copies = copies;
        visible = own == null ? cluster : own;
        isPinned = own == null ? state::contains : own::isPinned;
    }

    /** See {@link TrashView#page}. */
    ClusterTrash.Page page(TrashFilter filter, @Nullable Cid after) {
        return visible.page(filter, after);
    }

    /**
     * The pins with those CIDs, paths, URLs or names, each once. A name is that of a pin in the trash, never of one in the pin set.
     *
     * @throws ClusterException if an argument names no pin in the trash, or several
     */
    List<TrashedPin> resolve(List<String> arguments) {
        Map<Cid, TrashedPin> byCid = visible.lookup(arguments.stream()
                .map(TrashSelection::cid)
                .filter(Objects::nonNull)
                .toList());
        Map<Cid, TrashedPin> selected = new LinkedHashMap<>();
        for (String argument : arguments) {
            Cid cid = cid(argument);
            TrashedPin found = cid == null ? null : byCid.get(cid);
            found = found == null ? named(argument, cid) : found;
            if (found.pin().type() == PinType.SHARD || found.pin().type() == PinType.CLUSTER_DAG) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST, argument + " is a part of sharded content; name the content's own CID");
            }
            selected.put(found.pin().cid(), found);
        }
        return List.copyOf(selected.values());
    }

    private static @Nullable Cid cid(String argument) {
        return path(argument).flatMap(IpfsPath::bareCid).orElse(null);
    }

    private static Optional<IpfsPath> path(String argument) {
        try {
            return ContentReferences.parseExplicit(argument);
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    private TrashedPin named(String name, @Nullable Cid cid) {
        if (name.isEmpty()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "an argument is empty; give a CID or a name");
        }
        if (cid != null && isPinned.test(cid)) {
            throw new ClusterException(ErrorCode.NOT_FOUND, name + " is pinned, so it is not in the trash");
        }
        ClusterTrash.Page page = visible.latest(TrashFilter.named(name), MAX_NAMED);
        // Names come first, because the versions of a followed name are named by its /ipns/ path.
        if (page.pins().isEmpty() && cid == null && path(name).isPresent()) {
            return resolve(List.of(paths.apply(name).toString())).get(0);
        }
        if (page.pins().isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "the trash has no pin with the CID or name \"" + name + "\"" + TrashText.doubts(cluster)
                            + "; \"trash ls\" lists what it has");
        }
        if (page.pins().size() > 1) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "several pins in the trash have the name \"" + name
                            + "\"; give one of their CIDs, latest unpin first: "
                            + page.pins().stream()
                                    .map(found -> found.pin().cid().toString())
                                    .collect(Collectors.joining(", "))
                            + (page.more() ? ", and more" : ""));
        }
        return page.pins().get(0);
    }

    /**
     * The parts of a meta pin. A part that is still in the pin set, because other content shares it, is left out.
     *
     * @throws ClusterException if its cluster DAG, which lists the shards, is gone
     */
    ShardedParts parts(Pin meta) {
        Cid dag = meta.reference();
        List<TrashedPin> found = new ArrayList<>();
        if (dag != null && !state.contains(dag)) {
            found.addAll(cluster.lookup(List.of(dag)).values());
        }
        if (dag == null || (found.isEmpty() && !state.contains(dag))) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "the list of its shards is no longer in the trash");
        }
        List<Cid> shards = DagLinks.of(dag, copies.block(dag)).stream()
                .distinct()
                .filter(shard -> !state.contains(shard))
                .toList();
        Collection<TrashedPin> trashed = cluster.lookup(shards).values();
        found.addAll(trashed);
        return new ShardedParts(found, shards.size() - trashed.size());
    }
}
