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
package org.pinion.spi.pintracker.internal;

import org.pinion.spi.Pin;
import org.pinion.spi.pintracker.PinErrors;

/** Registered as a service, it sees every failed attempt to pin, and may end the retries of that pin. */
@FunctionalInterface
public interface PinFailurePolicy {
    /**
     * Returns the error that the tracker records. One that {@linkplain PinErrors#isPermanent is permanent} ends the
     * automatic retries. Called on the tracker's lane: it may read and write a few rows of the datastore, and must neither
     * wait for anything else nor throw.
     *
     * @param error the text of the failure
     * @param attempts the attempts since the pin last succeeded on this peer, including this one
     */
    String review(Pin pin, String error, int attempts);
}
