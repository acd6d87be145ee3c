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
package org.pinion.itests.testkit;

import java.time.Duration;

/** A garbage collection spares the trash, so a test that shows survival by a collection empties the trash first. */
public final class TestTrash {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private TestTrash() {}

    /**
     * Runs {@code trash empty} at a peer, unless it has no copy in its trash.
     *
     * @throws AssertionError if it still has one after a minute
     */
    public static void empty(TestPeer peer) {
        Await.until(
                peer.name() + " has no copy in its trash",
                LIMIT,
                () -> {
                    Rest.Answer kept = peer.get("/kept?local=true");
                    if (kept.status() != 200) {
                        return kept.toString();
                    }
                    return kept.body().contains("\"kind\":\"trash\"") ? kept + ", " + peer.delete("/trash") : "";
                },
                peer::log);
    }
}
