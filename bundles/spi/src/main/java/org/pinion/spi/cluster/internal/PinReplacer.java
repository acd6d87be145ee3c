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
package org.pinion.spi.cluster.internal;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;

/** An optional ability of a {@link Pinset}, with its threads and errors: it reports the options that pinning a CID again has replaced, and pins uploads. */
public interface PinReplacer {
    /** Pins as {@link Pinset#pin} does. */
    CompletionStage<PinMerger.Result> replace(Pin pin);

    /**
     * Pins content that the caller has uploaded. An existing pin loses none of its terms.
     *
     * @param merge fills in the options that the upload leaves empty; null if these stand for the defaults
     */
    CompletionStage<PinMerger.Result> upload(Pin pin, @Nullable PinMerge merge);

    /** Pins an upload in any pin set. One without this ability replaces the options of an existing pin. */
    static CompletionStage<PinMerger.Result> upload(Pinset pins, Pin pin, @Nullable PinMerge merge) {
        return pins instanceof PinReplacer replacer
                ? replacer.upload(pin, merge)
                : pins.pin(pin).thenApply(written -> new PinMerger.Result(written, false));
    }

    /** Pins as {@link Pinset#pinPath} does. */
    CompletionStage<PinMerger.Result> replacePath(String path, PinOptions options);
}
