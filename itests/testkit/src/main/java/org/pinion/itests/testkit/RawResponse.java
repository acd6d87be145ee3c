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

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The response to a request whose {@code Host} header the test chooses, which the JDK's client does not allow.
 *
 * @param head the status line and the headers
 * @param body one character for each byte
 */
public record RawResponse(String head, String body) {
    /** Sends a GET to a loopback port; {@code headers} are whole lines without their ends. */
    public static RawResponse get(int port, String host, String target, String... headers) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            String more = Stream.of(headers).map(line -> line + "\r\n").collect(Collectors.joining());
            // HTTP/1.0, so that the body is not chunked
            socket.getOutputStream()
                    .write(("GET " + target + " HTTP/1.0\r\nHost: " + host + "\r\n" + more + "\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            String[] parts = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1)
                    .split("\r\n\r\n", 2);
            return new RawResponse(parts[0], parts[1]);
        }
    }

    public int status() {
        return Integer.parseInt(head.split(" ", 3)[1]);
    }

    /** All values of a header, joined with commas; empty if there is none. */
    public String header(String name) {
        return head.lines()
                .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
                .map(line -> line.substring(name.length() + 1).strip())
                .collect(Collectors.joining(", "));
    }
}
