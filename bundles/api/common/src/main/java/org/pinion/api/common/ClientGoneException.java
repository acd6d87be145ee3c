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
package org.pinion.api.common;

import java.io.IOException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** A response cannot be written, because the client has disconnected. */
public final class ClientGoneException extends IOException {
    private static final long serialVersionUID = 1L;

    ClientGoneException(Throwable cause) {
        super("the client has gone", cause);
    }

    /** The failure to pass to the server, with the transport's error as its cause. */
    public ClusterException toClusterException() {
        Throwable cause = getCause();
        Throwable transport = cause == null ? null : cause.getCause();
        return new ClusterException(
                ErrorCode.UNAVAILABLE, String.valueOf(getMessage()), transport == null ? this : transport);
    }
}
