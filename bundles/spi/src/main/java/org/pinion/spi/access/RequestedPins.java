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
package org.pinion.spi.access;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/**
 * Combines an operator's pin with the terms of its other owners. The cluster does that itself for every write; new code uses {@link
 * org.pinion.spi.owner}. Any thread that may block on the disk.
 */
@ProviderType
public interface RequestedPins {
    /** The metadata key that marks a pin with requests. All keys that begin with it are reserved. */
    String METADATA_KEY = "pinion.requests";

    /** The metadata key whose value is the same for the pins that share one turn in a tracker's queue. */
    String QUEUE_KEY = METADATA_KEY + ".queue";

    /** The metadata key that a pin with requests has if an operator has pinned it too. */
    String OPERATOR_KEY = METADATA_KEY + ".operator";

    /** A stored pin with only the operator's own terms, or with its current terms if no operator has pinned it. */
    Pin operatorsPin(Pin stored);

    /** An operator's pin, whose defaults are filled in, with the terms of the requests for its CID added. */
    Pin withRequests(Pin operators, Pin stored);

    /** What to write for a pin from a backup or from the trash, if either it or the stored pin has requests. */
    Pin restored(Pin saved, @Nullable Pin stored);

    /** Ends all requests for a pin that is about to be removed. Never blocks; the stage completes on a thread that may block. */
    CompletionStage<Void> endAll(Cid cid);
}
