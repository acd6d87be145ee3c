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
package org.pinion.spi.owner;

import org.pinion.spi.PinOptions;

/**
 * An owner of a pin other than the operator.
 *
 * @param id identifies it
 * @param label whom or what it stands for, such as a user or a name
 * @param terms what it asks for; a replication factor of 0 is the cluster's default
 * @param protection why an operator cannot unpin it and how it is released, as the end of a sentence that begins with "it is"; empty if
 *     an operator's unpin ends it
 */
public record PinOwner(OwnerId id, String label, PinOptions terms, String protection) {
    /** A metadata key for the terms of a pin that is only a part of other content. The trash keeps such a pin, but does not list it. */
    public static final String PART_KEY = "pinion.part";
}
