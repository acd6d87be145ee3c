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
package org.pinion.itests.simulator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;
import org.pinion.toolkit.internal.Members;

/** The content that exists: its sizes, and whether a node outside the cluster provides it. */
public final class SimulatedContent {
    public static final long DEFAULT_BYTES = 1_000;
    public static final long ROOT_BYTES = 10;

    /** Content that only the nodes of the cluster can provide. Everything else can always be fetched. */
    public final Set<Cid> withdrawn = new HashSet<>();

    public final Map<Cid, Long> sizes = new HashMap<>();

    /** The root blocks that peers read, such as cluster DAGs. */
    public final Map<Cid, byte[]> blocks = new HashMap<>();

    /** Called when the node of a member has deleted a complete copy. */
    public Consumer<Cid> onDeletion = cid -> {};

    /** Called when a peer asks its node for the status of a pin. */
    BiConsumer<SimulatedPeer, Cid> onCheck = (peer, cid) -> {};
    /** Called before a node unpins content or fails to pin it. */
    BiConsumer<SimulatedPeer, Cid> beforeLoss = (peer, cid) -> {};

    private final Map<Cid, List<PbLink>> folders = new HashMap<>();
    private final SimulatedCluster cluster;

    SimulatedContent(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    public long size(Cid cid) {
        return sizes.getOrDefault(cid, DEFAULT_BYTES);
    }

    /** The indexes of the members that have a complete copy, whether they run or not. */
    public List<Integer> holders(Cid cid) {
        return cluster.members().stream()
                .filter(peer -> peer.node.copies.contains(cid))
                .map(peer -> peer.index)
                .toList();
    }

    boolean canFetch(SimulatedPeer peer, Pin pin) {
        return !withdrawn.contains(SimulatedNode.rootOf(pin.cid()))
                || cluster.peers.stream()
                        .anyMatch(other -> other.node.up
                                && other.node.has(pin)
                                && cluster.connected(peer, other)
                                && serves(other, peer));
    }

    /** As the embedded node: nodes need the same swarm key to connect, and a private one serves only the members that may hold content. */
    private static boolean serves(SimulatedPeer holder, SimulatedPeer asker) {
        if (holder == asker || !holder.isUp() || !asker.isUp()) {
            return true;
        }
        Privacy privacy = holder.process().privacy();
        return privacy.swarm().equals(asker.process().privacy().swarm())
                && (!privacy.isPrivate()
                        || holder.get(Members.class).snapshot().of(asker.id).mayHoldContent());
    }

    /** Creates a folder of raw files, which other folders may share. */
    public Cid addFolder(List<PbLink> files) {
        byte[] root = DagPb.encode(new PbNode(files, new byte[] {8, 1}));
        Cid cid = Cid.v1(Cid.DAG_PB, Multihash.sha256(root));
        blocks.put(cid, root);
        folders.put(cid, List.copyOf(files));
        sizes.put(cid, root.length + files.stream().mapToLong(PbLink::tsize).sum());
        return cid;
    }

    List<PbLink> files(Cid root) {
        return folders.getOrDefault(root, List.of());
    }

    /** The space that some copies take together. */
    long distinctBytes(Stream<Cid> roots) {
        Set<Cid> seen = new HashSet<>();
        return roots.mapToLong(root -> {
                    long bytes = size(root);
                    for (PbLink file : files(root)) {
                        bytes -= seen.add(file.cid()) ? 0 : file.tsize();
                    }
                    return bytes;
                })
                .sum();
    }
}
