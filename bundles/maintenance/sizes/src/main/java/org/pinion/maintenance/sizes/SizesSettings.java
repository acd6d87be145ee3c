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
package org.pinion.maintenance.sizes;

import java.util.Map;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.config.internal.ByteSize;

/**
 * The section {@code maintenance.sizes}.
 *
 * @param highWaterPercent the share of its capacity beyond which this peer gets no new copies; 0 = no mark
 * @param limit the largest pin
 */
record SizesSettings(int highWaterPercent, SizeLimit limit) {
    static SizesSettings of(Map<String, Object> properties) {
        SectionValues section = SectionValues.of(properties);
        String max = section.text("max_pin_size");
        long maxBytes = max.isEmpty() ? 0 : ByteSize.parse(max);
        return new SizesSettings(
                section.count("high_water_percent"), maxBytes == 0 ? SizeLimit.NONE : new SizeLimit(maxBytes));
    }
}
