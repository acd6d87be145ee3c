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
package org.pinion.spi.capacity;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/**
 * A pin or its status, together with its size.
 *
 * @param <T> the pin or the status
 * @param item the pin or the status
 * @param size null if it is unknown
 * @param progress of the peers that are fetching the pin; only a status has any
 */
public record Sized<T>(T item, @Nullable PinSize size, Map<PeerId, FetchProgress> progress) {
    /** Copies the progress. */
    public Sized {
        progress = Map.copyOf(progress);
    }
}
