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
package org.pinion.api.restapi;

import java.time.InstantSource;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.lists.ListItem;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Parts;

/** The real handling of one line of {@code pin add --file}, without HTTP. */
public final class ListLines {
    private ListLines() {}

    public static void pin(Parts parts, InstantSource clock, Exchange exchange, Pin pin) {
        BulkChanges.Services services = new BulkChanges.Services(
                new CallerPart<>(parts, Pinset.class),
                new CallerPart<>(parts, PinMerger.class),
                parts.of(IpfsSwarm.class),
                parts.of(IpfsBlocks.class),
                clock);
        ListItem.Entry line = new ListItem.Entry(1, IpfsPath.parse("/ipfs/" + pin.cid()), pin.options(), false, false);
        SimulatedCluster.await(new BulkChanges(services, exchange, true).start(line, pin.cid()));
    }
}
