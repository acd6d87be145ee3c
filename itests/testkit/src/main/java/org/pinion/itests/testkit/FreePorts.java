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
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Hands out TCP ports below the ephemeral range. A port is reserved until this process ends, also against other test
 * processes: its taker may not listen yet, or be between a stop and a start. Thread-safe.
 */
final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int END = 32_000;
    private static final int TRIES = 100;

    /** Strong references, because the JVM forgets a lock that was garbage collected. */
    private static final Map<Integer, FileLock> RESERVED = new HashMap<>();

    /** A port is reserved by a lock on the byte at its offset. The system releases locks when a process ends. */
    private static final FileChannel RESERVATIONS = openReservations();

    private FreePorts() {}

    static synchronized int reserve() {
        IOException last = new IOException("all " + TRIES + " ports that were tried are reserved by tests");
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END);
            try {
                if (lock(port)) {
                    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                    return port;
                }
            } catch (IOException taken) {
                last = taken;
            }
        }
        throw new UncheckedIOException(last);
    }

    private static boolean lock(int port) throws IOException {
        FileLock lock = RESERVED.containsKey(port) ? null : RESERVATIONS.tryLock(port, 1, false);
        if (lock == null) {
            return false;
        }
        RESERVED.put(port, lock);
        return true;
    }

    private static FileChannel openReservations() {
        Path file =
                Path.of(System.getProperty("java.io.tmpdir"), "pinion-test-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
