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

import java.util.Optional;
import org.pinion.spi.access.QuotaExceededException;

/** The quotas on bytes, for a bundle that keeps content for users without a request. Any thread that may block on the disk. */
public interface ByteQuotas {
    /** A user's quota as this peer knows it; empty if the user's bytes are not limited. */
    Optional<Allowance> allowance(String user);

    /**
     * Runs a write if its bytes fit into a user's quota. Concurrent calls on one peer never exceed the quota together, and uploads that are still
     * running refuse none of them. It may wait for the user's other writes, for up to a minute.
     *
     * @param write makes a {@link UsageSource} of this peer report the bytes before it returns
     * @throws QuotaExceededException if they do not fit; the write has not run then
     */
    void admit(String user, long bytes, Runnable write);

    /**
     * The state of one quota.
     *
     * @param usedBytes everything that counts against it; more than the limit after that was lowered
     * @param allowedBytes the limit
     */
    record Allowance(long usedBytes, long allowedBytes) {}
}
