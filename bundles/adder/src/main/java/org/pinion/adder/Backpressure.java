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
package org.pinion.adder;

import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Tells a stream that was refused at a limit from one that failed. */
final class Backpressure {
    /** How a full worker pool ends its refusal. RPC errors have no codes. */
    private static final String POOL_FULL = "; no more fit";

    private static final int MAX_CAUSES = 16;

    private Backpressure() {}

    /** The error for a stream that exceeds a limit of the adder itself. */
    static ClusterException refusal(String limit) {
        return new ClusterException(ErrorCode.UNAVAILABLE, limit + POOL_FULL);
    }

    /** Whether the same blocks may be accepted once other streams have ended. */
    static boolean isRefusal(ClusterException failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof NetworkException network && network.resetCode() == Stream.RESET_RESOURCE_LIMIT) {
                return true;
            }
            cause = cause.getCause();
        }
        return failure.getMessage().endsWith(POOL_FULL);
    }
}
