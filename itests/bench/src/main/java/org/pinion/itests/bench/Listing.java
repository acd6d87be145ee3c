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
import java.util.function.Supplier;

/**
 * One listing.
 *
 * @param firstByteSeconds until the first byte of the body
 * @param seconds until the last
 * @param lines how many lines came
 */
record Listing(double firstByteSeconds, double seconds, int lines) {

    /** How long one takes that must have so many lines at least. */
    static double secondsOf(int port, String path, int least, Supplier<String> log) throws IOException {
        Listing listing = of(port, path);
        if (listing.lines < least) {
            throw new IllegalStateException(path + " gave " + listing.lines + " lines\n" + log.get());
        }
        return listing.seconds;
    }

    static Listing of(int port, String path) throws IOException {
        long start = System.nanoTime();
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            byte[] buffer = new byte[1 << 16];
            int lines = 0;
            int read = body.read(buffer);
            double first = (System.nanoTime() - start) / 1e9;
            while (read >= 0) {
                for (int i = 0; i < read; i++) {
                    lines += buffer[i] == '\n' ? 1 : 0;
                }
                read = body.read(buffer);
            }
            return new Listing(first, (System.nanoTime() - start) / 1e9, lines);
        }
    }
}
