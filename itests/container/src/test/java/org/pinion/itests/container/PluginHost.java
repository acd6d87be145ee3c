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
package org.pinion.itests.container;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;

/** Calls a peer's service {@code Deployments} through its shell, and waits for its problems. */
record PluginHost(TestPeer peer) {
    private static final String SERVICE =
            "($.context getService (($.context getAllServiceReferences org.pinion.toolkit.internal.Deployments null) 0))";
    private static final String TIMEOUT = "((($.context bundle) loadClass java.time.Duration) parse PT90S)";

    String shell(String line) {
        return PeerShell.run(peer, line).expectSuccess();
    }

    /** The resulting deployment as text. */
    String deploy(Path file) {
        return shell("(%s deploy %s ((new java.io.File '%s') toPath) %s) toString"
                .formatted(SERVICE, file.getFileName(), file, TIMEOUT));
    }

    void undeploy(String file) {
        shell(SERVICE + " undeploy " + file + " " + TIMEOUT);
    }

    /** All deployments as text. */
    String deployments() {
        return shell("each (" + SERVICE + " list) { echo ($it toString) }");
    }

    String problems() {
        return peer.ctl("health", "cluster").toString();
    }

    void awaitProblem(String pattern) {
        await(this::problems, pattern);
    }

    /** Waits until a text contains a regular expression. */
    void await(Supplier<String> text, String pattern) {
        Await.until(
                pattern,
                Duration.ofSeconds(90),
                () -> {
                    String now = text.get();
                    return Pattern.compile(pattern).matcher(now).find() ? "" : "not in: " + now;
                },
                peer::log);
    }
}
