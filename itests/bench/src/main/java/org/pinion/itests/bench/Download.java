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
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** GET requests to any host. A status other than success is an {@link IOException}. */
final class Download {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int BUFFER_BYTES = 128 * 1024;

    private Download() {}

    static String text(String url) throws IOException {
        return new String(bytes(url), StandardCharsets.UTF_8);
    }

    static byte[] bytes(String url) throws IOException {
        try (InputStream body = open(url)) {
            return body.readAllBytes();
        }
    }

    /** Fails unless the response has exactly the bytes of the file. */
    static void compare(String url, Path file) throws IOException {
        byte[] received = new byte[(int) Math.min(BUFFER_BYTES, Files.size(file) + 1)];
        byte[] expected = new byte[received.length];
        try (InputStream body = open(url);
                InputStream original = Files.newInputStream(file)) {
            long offset = 0;
            int length;
            do {
                length = original.readNBytes(expected, 0, expected.length);
                if (!Arrays.equals(received, 0, body.readNBytes(received, 0, received.length), expected, 0, length)) {
                    throw new IOException(url + " differs from " + file + " after byte " + offset);
                }
                offset += length;
            } while (length == expected.length);
        }
    }

    private static InputStream open(String url) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Accept", "*/*");
        return connection.getInputStream();
    }
}
