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
package org.pinion.plugins;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;

/**
 * How far a revision has come. It is stored before each step, so another coordinator can continue it.
 *
 * @param turn the peer that is installing it
 * @param lines what has happened so far, for the client that waits
 * @param failure where and why it has failed; otherwise empty
 */
record Rollout(
        Phase phase,
        @DocumentField(optional = true) @Nullable PeerId turn,
        List<String> lines,
        String failure) {
    static final Rollout NEW = new Rollout(Phase.ROLLING, null, List.of(), "");

    // Together these keep a row below the size of a record.
    private static final int MAX_LINE_CHARS = 1000;
    private static final int MAX_LINES_CHARS = 10_000;

    enum Phase {
        ROLLING,
        REVERTING,
        DONE,
        FAILED
    }

    Rollout at(PeerId peer) {
        return new Rollout(phase, peer, lines, failure);
    }

    Rollout reporting(String line) {
        boolean isFull = lines.stream().mapToInt(String::length).sum() > MAX_LINES_CHARS;
        return new Rollout(
                phase,
                null,
                isFull
                        ? lines
                        : Stream.concat(lines.stream(), Stream.of(shortened(line)))
                                .toList(),
                failure);
    }

    Rollout reverting(String reason) {
        return new Rollout(Phase.REVERTING, null, lines, shortened(reason));
    }

    Rollout finished() {
        return new Rollout(phase == Phase.ROLLING ? Phase.DONE : Phase.FAILED, null, lines, failure);
    }

    private static String shortened(String text) {
        return text.length() <= MAX_LINE_CHARS ? text : text.substring(0, MAX_LINE_CHARS) + "…";
    }
}
