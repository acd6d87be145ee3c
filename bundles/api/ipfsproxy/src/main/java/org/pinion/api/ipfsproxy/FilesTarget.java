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
package org.pinion.api.ipfsproxy;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.eclipse.jetty.client.ContentResponse;
import org.pinion.api.common.pins.ClusterAddCommand;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/**
 * The option {@code to-files} of {@code add}: what was added gets a name in the IPFS node's own files. Calls block.
 *
 * @param node the node
 * @param client the request of the add
 * @param path where to; with a slash at the end it is a folder
 */
record FilesTarget(Node node, Exchange client, String path) implements ClusterAddCommand.FilesFolder {
    /** The node may have to fetch the root of what other peers hold. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** An empty path is the root. */
    FilesTarget {
        path = path.isEmpty() ? "/" : path;
        if (!path.startsWith("/")) {
            throw PinParameters.bad("to-files: paths must start with a leading slash: \"" + path + "\"");
        }
    }

    @Override
    public void check() {
        ask("files/stat", path.substring(0, path.lastIndexOf('/') + 1));
    }

    @Override
    public void put(String name, Cid cid) {
        String file = path.endsWith("/") ? path + name.substring(name.lastIndexOf('/') + 1) : path;
        ask("files/cp", "/ipfs/" + cid, file);
    }

    private void ask(String command, String... arguments) {
        StringBuilder target = new StringBuilder("/api/v0/").append(command);
        for (int i = 0; i < arguments.length; i++) {
            target.append(i == 0 ? "?arg=" : "&arg=").append(URLEncoder.encode(arguments[i], StandardCharsets.UTF_8));
        }
        String what = "to-files: " + command + " " + String.join(" ", arguments) + ": ";
        try {
            ContentResponse answer =
                    node.send(node.authorize(node.request("POST", target.toString()), client), TIMEOUT);
            if (answer.getStatus() != 200) {
                throw new ClusterException(ErrorCode.INTERNAL, what + message(answer));
            }
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.INTERNAL, what + e.getMessage(), e);
        }
    }

    /** The node's own words. */
    private static String message(ContentResponse answer) {
        try {
            if (PlainJson.readObject(answer.getContent()).get("Message") instanceof String message) {
                return message;
            }
        } catch (IllegalArgumentException noJson) {
            Replies.LOG.debug("an error of the IPFS node is not JSON: {}", noJson.getMessage());
        }
        return "status " + answer.getStatus();
    }
}
