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
package org.pinion.spi.ipfsnode;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * The pins that applications have made on the node in this process, as opposed to the cluster's copies and its trash. The node has one pin
 * for a CID, which the connector's unpin leaves in place while it is local. Any thread; all methods but {@link #pin} block on the disk.
 */
public interface LocalPins {
    /** Pins like {@link org.pinion.spi.ipfsconnector.IpfsConnector#pin}, and records the pin as local. */
    CompletableFuture<Void> pin(Pin pin);

    /** The local pin of a CID, with its mode and no other options. */
    Optional<Pin> get(Cid root);

    /** All local pins, as {@link #get} returns them. */
    Cursor<Pin> list();

    /** Durably ends a local pin, and leaves the node's pin to the cluster. Does nothing if there is none. */
    void handOver(Cid root);
}
