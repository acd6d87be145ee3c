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
package org.pinion.toolkit.internal;

import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.records.DerivedPin;

/**
 * An {@link org.pinion.spi.ipfsconnector.IpfsConnector} with {@link NodeReceipts} also implements this, so that a tracker has to queue only
 * the pins whose content is missing. Any thread; blocks on the disk.
 *
 * @spec bundles/cluster/README.md "Releasing"
 */
public interface ReceiptPinning {
    /**
     * Turns the receipts of committed writes into pins of the node, and returns the CIDs of those pins. It leaves out a pin whose receipt it
     * lacks, that it has with another depth, or whose content is damaged or too large.
     *
     * @param pins new pins of distinct CIDs
     */
    Set<Cid> pinReceived(List<DerivedPin> pins);
}
