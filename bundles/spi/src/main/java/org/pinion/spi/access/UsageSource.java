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

import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/** Registered as a service, it reports content that a bundle keeps for users, which counts against their quotas. Any thread that may block. */
@ConsumerType
@FunctionalInterface
public interface UsageSource {
    /**
     * The bytes by user, as this peer knows them. It is asked during uploads, so a source with many records has to cache it.
     *
     * @throws org.pinion.spi.ClusterException if the usage is unknown, which refuses what would need the quota
     */
    Map<String, Long> bytesByUser();
}
