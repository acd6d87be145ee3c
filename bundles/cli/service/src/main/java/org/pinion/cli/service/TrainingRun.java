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
package org.pinion.cli.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.cli.launcher.Training;

/** Makes the class archives of the commands and of the peer, and the first cache of bundles; see {@link Training}. */
public final class TrainingRun {
    private static final String PIN = "{\"cid\":\"bafkqaalb\",\"type\":\"pin\",\"max_depth\":-1,"
            + "\"replication_factor_min\":-1,\"replication_factor_max\":-1}\n";

    /** Nobody has asked for this peer, so other machines must neither hear nor reach it. */
    private static final Map<String, String> LOOPBACK_ONLY = Map.of(
            "CLUSTER_LISTENMULTIADDRESS", "/ip4/127.0.0.1/tcp/0",
            "CLUSTER_EMBEDDED_LISTENMULTIADDRESSES", "/ip4/127.0.0.1/tcp/0,/ip4/127.0.0.1/udp/0/quic-v1",
            "CLUSTER_EMBEDDED_ROUTING", "none",
            "CLUSTER_MDNSINTERVAL", "0s",
            "CLUSTER_PORTMAPPING", "false");

    private TrainingRun() {}

    /**
     * Creates a peer with free ports unless the folder has one. Then either runs that peer, or imports and exports its pin set.
     *
     * @param arguments a folder, which is created if necessary, and {@code commands} or {@code peer}
     */
    public static void main(String[] arguments) throws IOException {
        String folder = arguments[0];
        Training.begin(Path.of(folder));
        Surroundings surroundings = new Surroundings(System.in, System.out, System.err, LOOPBACK_ONLY);
        if (!Files.exists(Path.of(folder, "service.json"))) {
            Main.run(surroundings, "--config", folder, "init", "--ipfs", "embedded", "--randomports");
        }
        if (arguments[1].equals("peer")) {
            System.exit(Main.run(surroundings, "--config", folder, "daemon"));
        }
        String pins = Files.writeString(Path.of(folder, "pins"), PIN).toString();
        Main.run(surroundings, "--config", folder, "state", "import", "-f", pins);
        System.exit(Main.run(surroundings, "--config", folder, "state", "export", "-f", pins));
    }
}
