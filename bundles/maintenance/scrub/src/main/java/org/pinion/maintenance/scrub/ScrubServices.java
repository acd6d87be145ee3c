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
package org.pinion.maintenance.scrub;

import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** The services that the scrub uses. Each may be absent for a while. */
final class ScrubServices extends MaintenanceParts {
    final Part<IpfsConnector> ipfs = of(IpfsConnector.class);

    ScrubServices(PeerId self, Executors executors, Parts parts) {
        super(self, executors, parts);
    }

    /** The IPFS node; blocks for a moment if its connector is absent. */
    IpfsScrub node() {
        if (ipfs.get() instanceof IpfsScrub node) {
            return node;
        }
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "this peer's IPFS connector does not support scrubbing");
    }

    /** The pin of a CID, if it is in the pin set and the node has pinned it in that depth. */
    Optional<Pin> held(Cid root, int depth) {
        return state.get()
                .get(root)
                .filter(pin -> node().pinnedDepth(pin).stream().anyMatch(held -> held == depth));
    }
}
