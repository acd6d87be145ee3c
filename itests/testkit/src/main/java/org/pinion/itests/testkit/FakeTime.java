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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives a peer a wrong wall clock with libfaketime. */
public final class FakeTime {
    private FakeTime() {}

    /** Of Debian's package libfaketime; FAKETIME_LIBRARY names it where it is only unpacked. */
    public static Optional<Path> library() throws IOException {
        String named = System.getenv("FAKETIME_LIBRARY");
        if (named != null) {
            return Optional.of(Path.of(named));
        }
        Path libraries = Path.of("/usr/lib");
        if (!Files.isDirectory(libraries)) {
            return Optional.empty();
        }
        try (Stream<Path> all = Files.list(libraries)) {
            return all.map(one -> one.resolve("faketime/libfaketime.so.1"))
                    .filter(Files::isReadable)
                    .findFirst();
        }
    }

    /** Shifts the wall clock of a peer from its next start on; its monotonic clock stays as it is. */
    public static TestPeer shiftClock(TestPeer peer, Path library, String offset) {
        return peer.with("LD_PRELOAD", library.toString())
                .with("FAKETIME", offset)
                .with("FAKETIME_DONT_FAKE_MONOTONIC", "1")
                .with("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }
}
