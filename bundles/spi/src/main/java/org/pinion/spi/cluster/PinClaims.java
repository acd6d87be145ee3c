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
package org.pinion.spi.cluster;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.Cid;

/**
 * Says which CIDs must stay in the pin set because a name needs them. {@link Pinset#unpin} refuses those. Any thread; never
 * blocks.
 */
@ProviderType
@FunctionalInterface
public interface PinClaims {
    /** The metadata key of a pin that has a claim and no operator. {@link org.pinion.spi.owner.OwnerMarks} reads it. */
    String MARKER = "pinion.claimed";

    /** What needs the CID and how to release it, as the end of a sentence that begins with "it is"; empty if nothing does. */
    Optional<String> claim(Cid cid);
}
