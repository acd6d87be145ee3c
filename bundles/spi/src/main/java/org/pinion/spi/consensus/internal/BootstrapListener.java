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
package org.pinion.spi.consensus.internal;

import org.pinion.ipld.multiformats.PeerId;

/** Registered as a service, it is notified of the peers that name this one in {@code --bootstrap}. Any thread; must not block. */
@FunctionalInterface
public interface BootstrapListener {
    /** A caller that has the cluster secret, and need not be trusted, has asked to add a peer. */
    void requested(PeerId peer);
}
