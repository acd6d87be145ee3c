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
package org.pinion.api.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.Socket;

/** Requests whose bytes a test controls, each on its own connection. */
final class RawRequests {
    private RawRequests() {}

    /** Each header ends with its line break. */
    static Socket begin(ApiServer server, String line, String... headers) throws IOException {
        Socket socket = Surroundings.socket(server.addresses().get(0));
        socket.setSoTimeout(20_000);
        String head = line + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + String.join("", headers) + "\r\n";
        socket.getOutputStream().write(head.getBytes(US_ASCII));
        return socket;
    }

    static String send(ApiServer server, String line, String... headers) throws IOException {
        try (Socket socket = begin(server, line, headers)) {
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
