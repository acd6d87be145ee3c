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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.TestPeer;

/** Programs of others for Node, where it is there: the pinning service's compliance suite, and Kubo's JavaScript client. */
abstract class NodeClientCases {
    @TempDir
    static Path folder;

    private static int service;
    private static int rpc;
    private static int proxy;

    @BeforeAll
    static void start() {
        NodePackages.nodeOrSkip("programs for Node against a running peer");
        TestPeer peer = SharedNode.embedded();
        service = peer.port("pinsvcapi");
        rpc = peer.port("kuborpc");
        proxy = peer.port("ipfsproxy");
    }

    @Test
    void thePinningServicePassesThePublicComplianceSuite() throws IOException, InterruptedException {
        ComplianceSuite.assertPasses(folder.resolve("compliance"), service, token());
    }

    private static String token() throws IOException, InterruptedException {
        String credentials = SharedNode.USER + ":" + SharedNode.PASSWORD;
        String pair = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + service + "/token"))
                .header("Authorization", "Basic " + pair)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        String answer = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        return Member.JSON.readTree(answer).path("token").asText();
    }

    @Test
    void kubosJavaScriptClientWorksWithTheNodeAndThroughTheProxy() {
        Path work = folder.resolve("kubo-rpc-client");
        NodePackages.installOrSkip(
                "Kubo's JavaScript client against a running peer", work, "kubo-rpc-client@7.1.0", "multiformats@13");
        for (int port : new int[] {rpc, proxy}) {
            InputStream script = NodeClientCases.class.getResourceAsStream("/node/kubo-rpc-client.mjs");
            assertThat(NodePackages.script(work, script, "client.mjs", "http://127.0.0.1:" + port))
                    .isEqualTo("ok\n");
        }
    }
}
