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
package org.pinion.spi.access.internal;

import java.util.Map;
import java.util.Optional;

/** Registered as a service, it reports content that a bundle keeps for users, which counts against their quotas. Any thread that may block. */
@FunctionalInterface
public interface UsageSource {
    /**
     * The bytes by user, as this peer knows them.
     *
     * @throws org.pinion.spi.ClusterException if the usage is unknown, which refuses what would need the quota
     */
    Map<String, Long> bytesByUser();

    /** The bytes of one user; it fails as {@link #bytesByUser} does. It is asked during uploads, so a source with many records needs a counter. */
    default long bytesOf(String user) {
        return bytesByUser().getOrDefault(user, 0L);
    }

    /** The objects of one user, for display; empty if this source keeps no objects. */
    default Optional<ObjectCount> objectsOf(String user) {
        return Optional.empty();
    }

    /** As {@link #objectsOf}, for all users and the operator together. */
    default Optional<ObjectCount> allObjects() {
        return Optional.empty();
    }
}
