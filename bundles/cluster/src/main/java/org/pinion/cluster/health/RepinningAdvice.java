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
package org.pinion.cluster.health;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.internal.ClusterConfig;

/** Explains in the text of a problem what happens to the pins of an offline peer under this peer's settings. */
final class RepinningAdvice {
    private RepinningAdvice() {}

    /** One sentence without its full stop; {@code config} is null while the cluster section is being replaced. */
    static String of(@Nullable ClusterConfig config) {
        if (config == null || config.settings().followerMode()) {
            return "This peer does not move the pins of an offline peer";
        }
        return config.settings().disableRepinning()
                ? "Repinning is off (cluster.disable_repinning), so the pins of an offline peer stay allocated to it"
                : "Repinning is on, so pins that an offline peer leaves below their minimum are allocated to other peers"
                        + " after maintenance.repair.grace_period; see ipfs-cluster-ctl repair status";
    }
}
