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
package org.pinion.libp2p.kad;

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;

/**
 * What a lookup learned about the peers around a key. Both lists are sorted by distance and hold at most a bucket.
 *
 * @param named the closest peers that anybody named, dead ones included
 * @param responsive the closest peers that responded
 */
record Neighbourhood(List<PeerId> named, List<PeerId> responsive) {}
