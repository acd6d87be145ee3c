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
package org.pinion.api.gateway;

import java.util.List;
import java.util.function.Function;
import org.pinion.api.common.ClusterReads;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ShareLinks;
import org.pinion.toolkit.query.Queries;

/** The services that the gateway uses beside the node's. Each may be absent for a while. */
record GatewayServices(
        EmbeddedNode node,
        Part<NodeRetrieval> retrieval,
        Part<ClusterReads> clusterReads,
        Part<PinState> pins,
        Function<Cid, PinSearchQuery.Found> ownPins,
        Queries queries,
        Part<PeerNames> peers,
        Part<NameResolver> resolver,
        Part<LocalNames> localNames,
        Part<ClusterNames> clusterNames,
        Part<ShareLinks> links) {
    static GatewayServices of(EmbeddedNode node, Parts parts) {
        return new GatewayServices(
                node,
                parts.of(NodeRetrieval.class),
                parts.of(ClusterReads.class),
                parts.of(PinState.class),
                block -> PinSearchQuery.find(parts, new PinSearchQuery.Wanted(block, List.of()), true),
                new Queries(parts),
                parts.of(PeerNames.class),
                parts.of(NameResolver.class),
                parts.of(LocalNames.class),
                parts.of(ClusterNames.class),
                parts.of(ShareLinks.class));
    }
}
