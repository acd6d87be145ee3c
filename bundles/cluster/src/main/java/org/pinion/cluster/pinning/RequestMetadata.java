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
package org.pinion.cluster.pinning;

import java.util.Map;
import java.util.TreeMap;
import org.pinion.spi.Pin;
import org.pinion.spi.access.RequestedPins;

/** Recognizes the metadata that ties a pin to the requests of users. Pure. */
public final class RequestMetadata {
    private RequestMetadata() {}

    /** Whether users have requested the pin. */
    public static boolean isRequested(Pin pin) {
        return pin.options().metadata().containsKey(RequestedPins.METADATA_KEY);
    }

    /** The pin without that metadata, which a copy of another pin may bring along. */
    static Pin strip(Pin pin) {
        if (!isRequested(pin)) {
            return pin;
        }
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        metadata.keySet().removeIf(key -> key.startsWith(RequestedPins.METADATA_KEY));
        return pin.withOptions(pin.options().toBuilder().metadata(metadata).build());
    }
}
