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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Bounded waits for the threads of this bundle that may block. */
final class Waits {
    private Waits() {}

    /**
     * Waits for a result, and cancels the work if it does not come in time.
     *
     * @param what names the work in the error
     * @throws ClusterException the failure of the work, or {@code TIMEOUT}
     */
    static <T> T await(CompletableFuture<T> work, Duration limit, String what) {
        try {
            return work.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw ClusterException.of(e);
        } catch (TimeoutException e) {
            work.cancel(true);
            throw new ClusterException(ErrorCode.TIMEOUT, what + " took more than " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, what + " was interrupted", e);
        }
    }
}
