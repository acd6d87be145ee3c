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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Calls the REST API with a bearer token; with an empty one, without credentials. */
record TokenClient(String token) {

    Rest.Answer send(TestPeer peer, String method, String path) throws IOException, InterruptedException {
        return Rest.send(method, peer.apiPort(), path, token);
    }

    /** Sends a request that must succeed, and returns the body. {@link Await} tries again after a failure. */
    String require(TestPeer peer, String method, String path) throws IOException, InterruptedException {
        Rest.Answer answer = send(peer, method, path);
        if (answer.status() >= 300) {
            throw new IOException(method + " " + path + ": " + answer);
        }
        return answer.body();
    }

    /** Creates a token, and returns its client. */
    TokenClient create(TestPeer peer, String user, String role, String name) throws IOException, InterruptedException {
        String body = require(peer, "POST", "/tokens?user=" + user + "&role=" + role + "&name=" + name);
        return new TokenClient(new ObjectMapper().readTree(body).path("token").asText());
    }

    /** Waits until the peer answers {@code GET /whoami} with a text, such as the user's name or the reason of a refusal. */
    void awaitAnswer(TestPeer peer, String text, Duration limit) {
        Await.until(
                peer.name() + " answers with " + text,
                limit,
                () -> {
                    Rest.Answer answer = send(peer, "GET", "/whoami");
                    return answer.body().contains(text) ? "" : answer.toString();
                },
                peer::log);
    }
}
