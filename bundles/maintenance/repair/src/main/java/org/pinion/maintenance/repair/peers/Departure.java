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
package org.pinion.maintenance.repair.peers;

import java.util.List;

/**
 * The state of a peer that is to hold nothing. As a record it is text: {@code draining|retired MILLIS [removal]}.
 *
 * @param retired whether the peer is gone for good; otherwise it is draining
 * @param id when the state was set, in milliseconds since 1970; it tells one drain of a peer from the next
 * @param removal whether the peer has been removed, so that the state ends once it is offline and holds nothing
 */
public record Departure(boolean retired, long id, boolean removal) {
    /** The state as commands show it. */
    public String state() {
        return retired ? "retired" : "draining";
    }

    String encode() {
        return state() + " " + id + (removal ? " removal" : "");
    }

    /** Fails for an unknown state. */
    static Departure decode(String text) {
        List<String> words = List.of(text.split(" ", -1));
        if (words.size() < 2
                || !words.get(0).matches("draining|retired")
                || !words.get(1).matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException("not the state of a peer: " + text);
        }
        return new Departure(words.get(0).equals("retired"), Long.parseLong(words.get(1)), words.contains("removal"));
    }
}
