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
package org.pinion.access.audit;

import java.time.Duration;
import java.util.Map;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code access.audit}.
 *
 * @param mode {@code auto}, {@code on} or {@code off}
 * @param maxBytes the size of the log
 * @param maxAge how long an entry is kept
 */
record AuditSettings(String mode, long maxBytes, Duration maxAge) {
    static AuditSettings of(Map<String, Object> section) {
        SectionValues values = SectionValues.of(section);
        return new AuditSettings(
                values.text("mode"), values.number("max_size_mb") * 1_000_000, values.duration("max_age"));
    }
}
