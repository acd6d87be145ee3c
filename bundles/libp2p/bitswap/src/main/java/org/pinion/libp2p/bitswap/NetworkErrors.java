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
package org.pinion.libp2p.bitswap;

import org.pinion.libp2p.api.NetworkException;

/** Small help with failures of stages. */
final class NetworkErrors {
    private NetworkErrors() {}

    static String message(Throwable error) {
        return String.valueOf(NetworkException.unwrap(error).getMessage());
    }

    /** Whether a stream was reset, while its connection may live on. */
    static boolean isReset(Throwable error) {
        return NetworkException.unwrap(error) instanceof NetworkException known
                && known.reason() == NetworkException.Reason.RESET;
    }

    static NetworkException closed(String what) {
        return new NetworkException(
                NetworkException.Reason.CLOSED, "the exchange is closed, " + what + " is not fetched");
    }
}
