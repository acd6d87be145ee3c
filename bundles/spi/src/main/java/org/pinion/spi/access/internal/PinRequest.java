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
package org.pinion.spi.access.internal;

import java.time.Instant;
import org.pinion.spi.Pin;

/**
 * One user's request for a CID.
 *
 * @param id opaque, and never a CID
 * @param created unique among the user's requests; those from {@link PinRequests#create} also differ in their milliseconds
 * @param pin the user's own name, metadata, origins and terms, with the allocations of the shared pin
 * @param size the bytes of one copy; -1 while no complete copy is known
 * @param refusal why the request has failed for good, such as content that exceeds the quota; empty if it has not
 */
public record PinRequest(String id, Instant created, Pin pin, long size, String refusal) {}
