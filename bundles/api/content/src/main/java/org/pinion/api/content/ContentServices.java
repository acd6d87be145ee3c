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
package org.pinion.api.content;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.Queries;

/**
 * The services that reading uses. Each may be absent for a while, and {@code blockstore} and {@code retrieval} are present only with the embedded
 * node.
 */
record ContentServices(
        PeerId self,
        Executors executors,
        Part<NodeBlocks> blockstore,
        Part<IpfsConnector> connector,
        Part<IpfsBlocks> network,
        Part<IpfsSwarm> swarm,
        Part<NodeRetrieval> retrieval,
        Denylist denylist,
        ReadGuard reads,
        Queries queries,
        Part<PeerNames> names,
        Part<Peers> peers,
        Part<Members> membership,
        ContentNames contentNames,
        Part<ObjectNames> objects,
        Part<NameResolver> resolver) {
    static ContentServices of(PeerId self, Executors executors, Parts parts) {
        return new ContentServices(
                self,
                executors,
                parts.of(NodeBlocks.class),
                parts.of(IpfsConnector.class),
                parts.of(IpfsBlocks.class),
                parts.of(IpfsSwarm.class),
                parts.of(NodeRetrieval.class),
                new Guards(parts).denylist(),
                new ReadGuard(parts),
                new Queries(parts),
                parts.of(PeerNames.class),
                parts.of(Peers.class),
                parts.of(Members.class),
                new ContentNames(parts),
                parts.of(ObjectNames.class),
                parts.of(NameResolver.class));
    }

    /** An intact block that this peer's IPFS node has stored, or null. Blocks, but never asks the network. */
    byte @Nullable [] readStored(Cid cid) {
        NodeBlocks embedded = blockstore.now();
        if (embedded != null) {
            return embedded.get(cid);
        }
        return connector.get() instanceof IpfsScrub node ? node.readStored(cid).data() : null;
    }

    /** Resolves an IPNS name at the start of a path, and fails if the path or a name on the way is blocked. Blocks. */
    IpfsPath allowedPath(IpfsPath path, Supplier<RequestDeadline> deadline) {
        denylist.check(path);
        if (path.namespace() != IpfsPath.Namespace.IPNS) {
            return path;
        }
        ResolvedName resolved = EmbeddedNode.await(resolver.get().resolve(path), deadline.get());
        resolved.chain().forEach(denylist::check);
        denylist.check(resolved.path());
        return resolved.path();
    }
}
