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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer whose clock is wrong harms nobody. */
@Extended
class ClocksTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** Of Debian's package libfaketime; FAKETIME_LIBRARY names it where it is only unpacked. */
    static Optional<Path> library() throws IOException {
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
    static TestPeer shiftClock(TestPeer peer, Path library, String offset) {
        return peer.with("LD_PRELOAD", library.toString())
                .with("FAKETIME", offset)
                .with("FAKETIME_DONT_FAKE_MONOTONIC", "1")
                .with("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    @Test
    void aPeerAnHourAheadIsNamedKeepsItsPinsAndDiesLikeAnyOther() throws Exception {
        Optional<Path> library = library();
        if (library.isEmpty()) {
            System.out.println("skipped what needs a wrong clock: no libfaketime (Debian: libfaketime)");
        }
        assumeTrue(library.isPresent());
        try (TestCluster cluster = TestCluster.of(
                3, folder, json -> json.withObject("/maintenance/repair").put("grace_period", "0s"))) {
            TestPeer here = cluster.peer(0);
            TestPeer ahead = shiftClock(cluster.peer(2), library.get(), "+1h");
            cluster.start();
            Await.until(
                    "the clock is named",
                    LIMIT,
                    () -> {
                        String health = here.get("/health/cluster").body();
                        return health.contains("clocks-apart") ? "" : health;
                    },
                    cluster::logs);
            assertThat(here.ctl("peers", "ls").expectSuccess()).contains("clocks-apart: its clock is ");
            assertThat(here.log()).contains("problem clocks-apart: the clock of " + ahead.id());

            List<String> command = List.of("add", "-Q", "--rmin", "2", "--rmax", "2", "--allocations", ahead.id(), "-");
            String cid = here.ctlWithInput("content", command.toArray(String[]::new))
                    .expectSuccess()
                    .strip();
            cluster.awaitStatus(here, cid, "pinned", 2);
            assertThat(ahead.get("/health/alerts").body())
                    .as("it takes nobody for dead")
                    .doesNotContain("\"name\":\"ping\"");
            assertThat(holders(here, cid)).contains(ahead.id());

            ahead.kill();
            Await.until(
                    "the pin has another peer in its place",
                    LIMIT,
                    () -> holders(here, cid).contains(ahead.id()) ? "not yet" : "",
                    cluster::logs);
            Await.until(
                    "its death is told",
                    LIMIT,
                    () -> {
                        String alerts = here.get("/health/alerts").body();
                        return alerts.contains("\"name\":\"ping\",\"peer\":\"" + ahead.id()) ? "" : alerts;
                    },
                    cluster::logs);
            cluster.awaitStatus(here, cid, "pinned", 2);
        }
    }

    private static String holders(TestPeer asked, String cid) throws Exception {
        return asked.ctlJson("pin", "ls", cid).path("allocations").toString();
    }
}
