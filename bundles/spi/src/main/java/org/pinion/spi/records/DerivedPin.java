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
package org.pinion.spi.records;

import org.pinion.spi.Pin;

/**
 * A pin that begins or ends with its only owner, in the {@link RecordCommit} that has the owner's records. The commit is rejected if a new pin
 * exists already, or if a removed one has changed.
 *
 * @param pin the new pin, or the removed one as it was read
 * @param receipt the ID of the receipts under which the holders keep the content of a new pin; 0 for a removal
 * @spec bundles/cluster/pin-owners.md "A write"
 */
public record DerivedPin(Pin pin, boolean isRemoved, long receipt) {}
