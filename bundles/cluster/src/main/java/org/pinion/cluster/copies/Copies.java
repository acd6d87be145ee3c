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
package org.pinion.cluster.copies;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.state.internal.PinGroups;

/**
 * The copies of one pin, or of all pins of a group that no peer has reported as unfinished.
 *
 * @param group their holders and replication factors
 * @param pins how many pins these are
 * @param pin null for the pins of a group
 * @param at what a live holder has; may ask that peer, and is valid until the census moves on
 */
public record Copies(
        PinGroups.Key group, long pins, @Nullable Pin pin, Function<PeerId, ReportedCopy> at) {}
