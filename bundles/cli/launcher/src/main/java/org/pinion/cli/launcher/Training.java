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
package org.pinion.cli.launcher;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ConfigFiles.Listener;

/**
 * The run behind a daemon's class archive: the start script makes one in the background at the first use, with the virtual
 * machine told to write down the classes it loaded when it ends. Its cache of bundles is kept too: a new peer copies it
 * instead of resolving and installing all features; see {@link PeerFolder}.
 */
public final class Training {
    private static final String PROPERTY = "pinion.training";

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int LOOK_MILLIS = 500;
    /** Longest run: it takes some seconds on two cores. */
    private static final int MAX_LOOKS = 600;

    private static final String FILE = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\na\r\n--b--\r\n";
    /** What users ask most; the pin needs no other node, as its CID holds its content. */
    private static final List<String> REQUESTS = List.of(
            "GET /id",
            "GET /health",
            "POST /add?name=a",
            "POST /pins/bafkqaaa",
            "GET /pins/bafkqaaa",
            "GET /allocations",
            "GET /pins?local=true",
            "GET /peers",
            "GET /jobs",
            "DELETE /pins/bafkqaaa");

    private Training() {}

    /**
     * Makes this process a training run: the peer that it starts stops as soon as all its bundles have started and answered
     * some requests.
     *
     * @param dir the folder of that peer, made if it does not exist
     */
    public static void begin(Path dir) throws IOException {
        System.setProperty(PROPERTY, "true");
        // a file, as the framework makes missing folders again
        guard(Files.writeString(Files.createDirectories(dir).resolve("training"), ""));
    }

    /** Whether this is one. */
    static boolean isOn() {
        return Boolean.getBoolean(PROPERTY);
    }

    /**
     * Ends the process when its result is of no use any more: somebody removed the folder and with it this file, which can
     * leave the framework half started for ever, or the run takes too long.
     */
    private static void guard(Path mark) {
        TimerTask look = new TimerTask() {
            private int looks;

            @Override
            public void run() {
                if (!Files.exists(mark) || ++looks > MAX_LOOKS) {
                    Runtime.getRuntime().halt(1);
                }
            }
        };
        new Timer("pinion-training-guard", true).schedule(look, LOOK_MILLIS, LOOK_MILLIS);
    }

    /** Asks the peer for what users ask for, so that the classes behind the answers are written down too. */
    static void use(Path dir) {
        try {
            for (Listener listener : Providers.configFiles()
                    .read(dir, Map.of(), Map.of(Daemon.LAUNCHING, "true"))
                    .listeners()) {
                if (listener.section().equals("api.restapi")) {
                    int port = port(listener.address());
                    for (String request : REQUESTS) {
                        ask(port, request);
                    }
                } else if (listener.section().equals("api.kuborpc")) {
                    ask(port(listener.address()), "POST /api/v0/id");
                }
            }
        } catch (IOException e) {
            System.err.println("the class archive lacks some classes: " + e);
        }
    }

    private static int port(Multiaddr address) {
        String text = address.toString();
        return Integer.parseInt(text.substring(text.lastIndexOf('/') + 1));
    }

    private static void ask(int port, String request) throws IOException {
        String body = request.contains("/add") ? FILE : "";
        String head = request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: " + body.length()
                + "\r\nContent-Type: multipart/form-data; boundary=b\r\n\r\n";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        }
    }
}
