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
package org.pinion.spi.ipfsconnector.internal;

import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsConnector;

/**
 * An {@link IpfsConnector} that also implements this remembers the pins that did not fit, and fails their retries without a download
 * until the space has grown. A tracker calls it when an operator recovers pins. Any thread; never blocks.
 */
public interface SpaceRefusals {
    /** Makes the next attempt of each matching refused pin measure its content again, without relying on declared sizes. */
    void reconsider(Predicate<Cid> roots);
}
