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

/** An optional ability of a {@link Pinset}, with its threads and errors: it reports the options that pinning a CID again has replaced. */
@ProviderType
public interface PinReplacer {
    /** Pins as {@link Pinset#pin} does. */
    CompletionStage<PinMerger.Result> replace(Pin pin);

    /** Pins as {@link Pinset#pinPath} does. */
    CompletionStage<PinMerger.Result> replacePath(String path, PinOptions options);
}
