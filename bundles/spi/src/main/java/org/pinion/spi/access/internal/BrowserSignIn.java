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

import java.time.Duration;

/** Hands a caller's credential on to a browser, without showing it there. Provided by the HTTP server. Any thread; never blocks. */
public interface BrowserSignIn {
    /** How long a code can be redeemed. */
    Duration CODE_LIFETIME = Duration.ofMinutes(5);

    /** How long a session lasts, unless its credential ends earlier. */
    Duration SESSION_LIFETIME = Duration.ofHours(12);

    /**
     * Returns a code that works once at this peer, and voids the earlier one of the same credential.
     *
     * @param authorization the header of a request that the server has authenticated
     * @throws org.pinion.spi.ClusterException {@code FORBIDDEN} if that is empty or a session's, {@code UNAVAILABLE} if too many codes wait
     */
    String createCode(String authorization);

    /**
     * Exchanges a code for the bearer token of a session, which this peer treats as the credential that has created the code.
     *
     * @throws org.pinion.spi.ClusterException {@code NOT_FOUND} if the code is unknown, used or expired
     */
    String redeem(String code);
}
