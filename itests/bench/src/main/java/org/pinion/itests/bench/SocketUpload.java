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
package org.pinion.itests.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An upload through a small send buffer. With curl, each upload that waits fills 4 MiB of the kernel's memory on the client's side. A crowd
 * of them on the peers' machine exceeds {@code net.ipv4.tcp_mem}, and Linux then throttles every connection.
 */
final class SocketUpload {
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int TIMEOUT_MILLIS = 600_000;
    private static final String BOUNDARY = "5f0c1b7e9a3d48c2b6e1";
    private static final String PART =
            "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n";
    private static final String END = "\r\n--" + BOUNDARY + "--\r\n";
    private static final String OK = "HTTP/1.1 200";

    private SocketUpload() {}

    /** Returns the whole response, or the failure. Like curl, it stops sending once it has been refused. */
    static String post(int port, String target, Path file) {
        try (Socket socket = new Socket();
                InputStream content = Files.newInputStream(file)) {
            socket.setSendBufferSize(BUFFER_BYTES);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            InputStream in = socket.getInputStream();
            write(
                    socket,
                    "POST " + target
                            + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Type: multipart/form-data; boundary="
                            + BOUNDARY + "\r\nContent-Length: " + (PART.length() + Files.size(file) + END.length())
                            + "\r\n\r\n" + PART);
            String status = "";
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = content.read(buffer); length > 0; length = content.read(buffer)) {
                if (status.isEmpty() && in.available() > 0) {
                    status = text(in.readNBytes(OK.length()));
                    if (!status.equals(OK)) {
                        socket.shutdownOutput();
                        return status + text(in.readAllBytes());
                    }
                }
                socket.getOutputStream().write(buffer, 0, length);
            }
            write(socket, END);
            return status + text(in.readAllBytes());
        } catch (IOException e) {
            return "failed: " + e;
        }
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
