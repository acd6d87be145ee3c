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
package org.pinion.toolkit.credential;

/**
 * What has become of a revocation. It is durable and in force at this peer in either case.
 *
 * @param atMajority whether a majority of the members has stored it, so that it survives the loss of this peer
 */
public record RevocationResult(boolean atMajority) {
    /** A message for the user: the text that says what was revoked, with a warning if no majority has it yet. */
    public String message(String revoked) {
        return atMajority
                ? revoked
                : revoked + "; no majority of the members has stored that yet, so keep this peer running until the"
                        + " others are back, or repeat the command at one of them";
    }
}
