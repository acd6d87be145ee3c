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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/**
 * What the node in this process knows about its pins without walking them. The results only inform, and must not decide a deletion.
 * Thread-safe; blocks on the disk; never asks the network.
 */
public interface NodePinIndex {
    /** The totals of the pins that {@code IpfsConnector.pins} lists, which omits damaged ones; empty while they are being counted. */
    Optional<Totals> totals();

    /** How that list would show a root now: {@code RECURSIVE}, {@code DIRECT} or {@code UNPINNED}. The pin may not be durable yet. */
    IpfsPinStatus listedAs(Cid root);

    /**
     * A summary that changes with the node's pins.
     *
     * @param pins how many there are
     * @param digest the wrapping sum of {@code PinGroups.hash} of their roots
     * @param directDigest the part of that sum that belongs to direct pins
     */
    record Totals(long pins, long digest, long directDigest) {}
}
