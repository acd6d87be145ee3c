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
package org.pinion.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens files that a user names, which may be pipes such as {@code /dev/stdin} or the {@code <(command)} of a shell. */
public final class InputFiles {
    private InputFiles() {}

    /**
     * Opens a file for reading from its start. The stream is for one thread.
     *
     * @throws IOException as {@link Files#newInputStream} does
     */
    public static InputStream open(Path file) throws IOException {
        InputStream in = Files.newInputStream(file);
        return Files.isRegularFile(file) ? in : new Sequential(in);
    }

    /**
     * The JDK's stream asks for the file's position in {@code available} and {@code skip}, and on Java 21 in {@code readAllBytes} and
     * {@code readNBytes} too, which a pipe answers with "Illegal seek". The inherited methods only read.
     */
    private static final class Sequential extends InputStream {
        private final InputStream in;

        Sequential(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            return in.read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return in.read(target, offset, length);
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
