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
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;

/** What peers store and report of the cluster secret while it is rotated. */
final class Keyrings {
    private Keyrings() {}

    /** The section {@code cluster} of a peer's service.json, which holds its secrets. */
    static JsonNode stored(TestPeer peer) throws IOException {
        return new ObjectMapper()
                .readTree(peer.folder().resolve("service.json").toFile())
                .path("cluster");
    }

    /** Waits until exactly {@code count} peers report their secrets to {@code asked}. */
    static void awaitReports(TestPeer asked, int count) {
        Await.until(
                count + " peers report their secrets",
                RaftPeers.LIMIT,
                () -> {
                    String body = asked.get("/secret").body();
                    long reports = body.lines()
                            .filter(line -> line.contains("\"current\":\"") && !line.contains("\"current\":\"\""))
                            .count();
                    return reports == count ? "" : body;
                },
                asked::log);
    }
}
