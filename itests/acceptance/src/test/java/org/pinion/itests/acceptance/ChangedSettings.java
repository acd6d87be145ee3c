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
package org.pinion.itests.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.pinion.itests.testkit.TestPeer;

/** Changes settings of running peers, and restores the earlier values when it is closed. Not thread-safe. */
final class ChangedSettings implements AutoCloseable {
    private final Deque<Runnable> undo = new ArrayDeque<>();

    /** Sets a key such as {@code api.gateway.scope}, with a value as {@code cluster:config-set} takes it. */
    void set(TestPeer peer, String key, String value) throws IOException {
        JsonNode before = new ObjectMapper()
                .readTree(peer.folder().resolve("service.json").toFile())
                .at("/" + key.replace('.', '/'));
        String earlier = before.isContainerNode() ? before.toString() : before.asText();
        apply(peer, key, value);
        undo.push(() -> apply(peer, key, earlier.isEmpty() ? "null" : earlier));
    }

    /** Sets a key for good. */
    static void apply(TestPeer peer, String key, String value) {
        peer.service("shell", "-c", "cluster:config-set " + key + " '" + value + "'")
                .expectSuccess();
    }

    @Override
    public void close() {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }
}
