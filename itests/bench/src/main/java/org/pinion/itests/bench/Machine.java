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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Where one peer and its IPFS node run: in the benchmark's network namespace, or in one of their own.
 *
 * @param launcher the command that runs a program there; empty for the benchmark's namespace
 * @param peerHost the IP address at which other peers reach it
 * @param apiHost the IP address at which the benchmark reaches its APIs
 */
record Machine(String launcher, String peerHost, String apiHost) {
    static final Machine LOOPBACK = new Machine("", "127.0.0.1", "127.0.0.1");

    /** Writes {@code bin/<program>} into {@code folder}: a script that becomes the program on this machine. */
    Path install(Path program, Path folder) throws IOException {
        Path script = Files.createDirectories(folder.resolve("bin")).resolve(program.getFileName());
        Files.writeString(script, "#!/bin/sh\nexec " + launcher + " '" + program.toAbsolutePath() + "' \"$@\"\n");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    String peerAddress(int port) {
        return "/ip4/" + peerHost + "/tcp/" + port;
    }

    String apiAddress(int port) {
        return "/ip4/" + apiHost + "/tcp/" + port;
    }

    String url(int port) {
        return "http://" + apiHost + ":" + port;
    }
}
