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
package org.pinion.common.migration;

import java.util.Collection;

/** Converts the lines of the file {@code pinion/invitations}, which needs the secrets of the running peer. */
public final class InvitationLines {
    private InvitationLines() {}

    /**
     * Returns a line in the current format. One of 0.1.0 ends with the peer that has used the invitation. Nothing is known of that peer, so it
     * gets no retry.
     *
     * @param secrets the digests of the present cluster secrets, to which such an invitation is bound
     */
    public static String upgrade(String line, Collection<String> secrets) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 4) {
            return line;
        }
        return line
                + (fields[3].equals("-") ? " - " : " joined ")
                + (secrets.isEmpty() ? "-" : String.join(",", secrets));
    }
}
