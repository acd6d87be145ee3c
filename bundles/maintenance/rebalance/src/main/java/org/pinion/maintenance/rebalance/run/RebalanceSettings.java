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
package org.pinion.maintenance.rebalance.run;

import java.time.Duration;
import java.util.Map;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code maintenance.rebalance}.
 *
 * @param tolerance how far a peer may be from its share, as a fraction of that share
 * @param maxCapacityRatio how many times the median capacity a peer may report
 * @param automatic whether the controlling peer starts a rebalance by itself
 * @param threshold the distance at which it does, as a fraction of the share
 * @param checkInterval how often it checks
 */
public record RebalanceSettings(
        double tolerance, long maxCapacityRatio, boolean automatic, double threshold, Duration checkInterval) {
    /** Reads the component's properties. */
    public static RebalanceSettings of(Map<String, ?> properties) {
        SectionValues values = SectionValues.of(properties);
        return new RebalanceSettings(
                values.count("tolerance") / 100.0,
                values.number("max_capacity_ratio"),
                values.flag("automatic"),
                values.count("threshold") / 100.0,
                values.duration("check_interval"));
    }
}
