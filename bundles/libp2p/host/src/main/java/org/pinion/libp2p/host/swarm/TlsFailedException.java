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
package org.pinion.libp2p.host.swarm;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.pinion.libp2p.api.NetworkException;

/**
 * An outbound TLS handshake failed before Noise was proposed, so a new connection that proposes Noise first may succeed.
 * A peer id mismatch is never reported as this.
 */
final class TlsFailedException extends NetworkException {
    private static final long serialVersionUID = 1L;

    TlsFailedException(String message, Throwable cause) {
        super(Reason.HANDSHAKE_FAILED, message, cause);
    }

    /** True if a stage failed with this exception. */
    static boolean is(@Nullable Throwable error) {
        return (error instanceof CompletionException ? error.getCause() : error) instanceof TlsFailedException;
    }
}
