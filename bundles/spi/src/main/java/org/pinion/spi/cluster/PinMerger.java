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

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * Pins like {@link Pinset}, with its threads and errors, but merges the options into those of an existing pin. That pin keeps its
 * creation time, unless a direct pin becomes recursive.
 */
@ProviderType
public interface PinMerger {
    /** Adds a pin, or changes the existing one. Completes once the change is durable. */
    CompletionStage<Result> merge(Pin pin, PinMerge merge);

    /** Does the same for the CID that a path leads to. */
    CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge);

    /**
     * Changes an existing pin without making the caller an owner: the options are merged into those of the owner whose name the pin has.
     * Fails with {@code NOT_FOUND} if there is no pin.
     */
    default CompletionStage<Result> edit(Pin pin, PinMerge merge) {
        return merge(pin, merge);
    }

    /**
     * The outcome of a merge.
     *
     * @param pin the pin as it was written
     * @param alreadyPinned whether the CID was in the pin set before
     */
    record Result(Pin pin, boolean alreadyPinned) {}
}
