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
package org.pinion.toolkit.job.internal;

import java.time.Duration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Fails a step and lengthens its backoff, for example because a server sent {@code Retry-After}. */
public final class RetryLaterException extends ClusterException {
    private static final long serialVersionUID = 1L;

    private final Duration delay;

    /** The next step runs no sooner than after {@code delay}, which the caller has to limit if another party chose it. */
    public RetryLaterException(String message, Duration delay) {
        super(ErrorCode.UNAVAILABLE, message);
        this.delay = delay;
    }

    /** The shortest backoff. */
    public Duration delay() {
        return delay;
    }
}
