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
package org.pinion.cli.follow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.json.PlainJson;

/** Where a cluster publishes the configuration of its followers. */
final class Source {
    private static final String GATEWAY = "127.0.0.1:8080";

    private Source() {}

    /** What service.json names; empty if it is a whole configuration, or cannot be read: whoever uses it says why. */
    static String of(Path folder) {
        try {
            byte[] file = Files.readAllBytes(folder.resolve("service.json"));
            return PlainJson.readObject(file).get("source") instanceof String source ? source : "";
        } catch (IOException | IllegalArgumentException unreadable) {
            return "";
        }
    }

    /**
     * The source for a follower with the embedded node, which resolves a name itself unless the user names a gateway.
     *
     * @throws CommandFailed if {@code given} is neither a web address, a name nor an IPFS path
     */
    static String ofEmbedded(String given, String gateway, Surroundings surroundings) {
        if (given.startsWith("http://")
                || given.startsWith("https://")
                || !gateway.isEmpty()
                || surroundings.environment().containsKey("IPFS_GATEWAY")) {
            return address(given, gateway, surroundings);
        }
        String path = given.replaceFirst("^(ipfs|ipns)://", "/$1/");
        try {
            IpfsPath source = IpfsPath.parse(path.startsWith("/") ? path : "/ipns/" + path);
            surroundings.out().println("The embedded IPFS node will fetch the configuration from " + source + ".");
            surroundings.out().println();
            return source.toString();
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(
                    "reading the configuration's address: " + e.getMessage()
                            + "; give a URL, a DNSLink domain, an IPNS name or an /ipfs/ path",
                    e);
        }
    }

    /**
     * The web address that a user means.
     *
     * @param given a web address, or a name with a DNSLink, which goes through a gateway
     * @param gateway host and port of one, with or without http://; empty = {@code IPFS_GATEWAY}, or this machine's
     */
    static String address(String given, String gateway, Surroundings surroundings) {
        if (given.startsWith("http://") || given.startsWith("https://")) {
            return given;
        }
        Map<String, String> environment = surroundings.environment();
        String through = gateway.isEmpty() ? environment.getOrDefault("IPFS_GATEWAY", GATEWAY) : gateway;
        surroundings.out().println(given + " will be assumed to be an DNSLink-powered address: /ipns/" + given + ".");
        surroundings.out().println("It will be resolved using the local IPFS daemon's gateway (" + through + ").");
        surroundings.out().println("If this is not the case, specify the full url starting with http:// or https://.");
        surroundings.out().println("(You can override the gateway URL by setting IPFS_GATEWAY)");
        surroundings.out().println();
        String scheme = through.contains("://") ? "" : "http://";
        return scheme + through.replaceFirst("/+$", "") + "/ipns/" + given;
    }
}
