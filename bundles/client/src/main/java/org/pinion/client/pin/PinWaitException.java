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
package org.pinion.client.pin;

/** A pin did not reach the awaited state. The message names the peers and their reasons. The cluster keeps trying. */
public final class PinWaitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean timeout;

    /** With {@code timeout} the time has run out, and otherwise a peer has failed or the thread was interrupted. */
    public PinWaitException(String message, boolean timeout) {
        super(message);
        this.timeout = timeout;
    }

    /** Whether the time ran out before any peer failed that the pin needs. */
    public boolean isTimeout() {
        return timeout;
    }
}
