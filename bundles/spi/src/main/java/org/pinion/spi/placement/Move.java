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
package org.pinion.spi.placement;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/**
 * A proposal to move one copy of a pin.
 *
 * @param cid the pin
 * @param source the holder that gives up its copy once the target has one
 * @param target the peer that gets a copy
 * @param bytes the size of the copy; 0 if it is unknown
 */
public record Move(Cid cid, PeerId source, PeerId target, long bytes) {}
