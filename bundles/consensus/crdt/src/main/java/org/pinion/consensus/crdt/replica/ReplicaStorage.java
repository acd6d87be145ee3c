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
package org.pinion.consensus.crdt.replica;

import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;

/**
 * The storage of a replica.
 *
 * @param store holds everything except the pins
 * @param pins reads the pins
 * @param writer writes the pins, to the same datastore
 * @param codec encodes pins as values of the set
 */
public record ReplicaStorage(Datastore store, PinState pins, PinStateWriter writer, PinCodec codec) {}
