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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Counts the starts of real peers, for the budget that the summary of a test run enforces. {@link TestPeer} records its own
 * starts. Thread-safe, also between test processes.
 */
public final class PeerStarts {
    private PeerStarts() {}

    /**
     * Records one start for the calling test class, as a line of {@code peer-starts.txt} in the folder that the system property
     * {@code pinion.reports} names. Does nothing without that property.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    public static void record() {
        String reports = System.getProperty("pinion.reports");
        if (reports == null) {
            return;
        }
        try {
            Files.writeString(
                    Files.createDirectories(Path.of(reports)).resolve("peer-starts.txt"),
                    starter() + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The outermost class of ours on the stack, unless the peer is shared. */
    private static String starter() {
        String shared = SharedClusters.class.getName();
        return StackWalker.getInstance()
                .walk(frames -> frames.map(frame -> frame.getClassName().split("\\$", 2)[0])
                        .filter(name -> name.startsWith("org.pinion."))
                        .reduce((inner, outer) -> inner.equals(shared) ? inner : outer))
                .orElseThrow();
    }
}
