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
package org.pinion.ipfsconnector.ipfshttp;

import java.time.Duration;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code ipfs_connector.ipfshttp}. Zero timeouts mean no limit.
 *
 * @param node where the RPC API listens
 * @param connectSwarmsDelay when the nodes of the other peers are dialled, after the peer got ready; zero = not then
 * @param requestTimeout bound of short calls
 * @param pinTimeout how long a pin may go without progress
 * @param unpinTimeout bound of unpinning
 * @param gcTimeout bound of a garbage collection
 * @param informerTriggerInterval every how many changes of the store the informers measure; 0 = never
 * @param unpinDisable whether nothing may be unpinned
 */
record IpfsHttpSettings(
        Multiaddr node,
        Duration connectSwarmsDelay,
        Duration requestTimeout,
        Duration pinTimeout,
        Duration unpinTimeout,
        Duration gcTimeout,
        long informerTriggerInterval,
        boolean unpinDisable) {
    /** Reads the component's properties. */
    static IpfsHttpSettings of(Map<String, Object> properties) {
        SectionValues section = SectionValues.of(properties);
        return new IpfsHttpSettings(
                Multiaddr.parse(section.text("node_multiaddress")),
                section.duration("connect_swarms_delay"),
                section.duration("ipfs_request_timeout"),
                section.duration("pin_timeout"),
                section.duration("unpin_timeout"),
                section.duration("repogc_timeout"),
                section.number("informer_trigger_interval"),
                section.flag("unpin_disable"));
    }
}
