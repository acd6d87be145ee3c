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
package org.pinion.ipfsconnector.embedded.providing;

import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.spi.datastore.Datastore;

/** The parts of the node's repository from which the keys to provide are read. */
public interface ProvideSource {
    /** Holds the provide queue. */
    Datastore datastore();

    /** The source of the strategy {@code all}. */
    Blockstore blocks();

    /** The source of the strategy {@code roots}. */
    PinStore pins();

    /** Walks the pins for the strategy {@code pinned}. */
    PinHealth health();
}
