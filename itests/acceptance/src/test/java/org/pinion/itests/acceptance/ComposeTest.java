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

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;

/** Containers of the image, started with the commands of the page about them. */
@LongTest
class ComposeTest {
    @TempDir
    private Path folder;

    private Containers containers;

    @BeforeEach
    void containersRunHere() {
        Optional<Containers> here = Containers.in(folder);
        assumeTrue(here.isPresent(), "no containers here");
        containers = here.get();
    }

    @Test
    void aContainerServesIsHealthyStopsWhenAskedAndKeepsItsVolume() {
        String run = ManualSection.of("deploy/containers.md", "One container")
                .block(0)
                .lines()
                .dropWhile(line -> !line.startsWith("export "))
                .collect(Collectors.joining("\n"));
        String said = containers.run(run + " >&2 &\n" + """
                for i in {1..120}; do
                    ! ipfs-cluster-ctl id >/dev/null 2>&1 || break
                    sleep 0.5
                done
                ipfs-cluster-ctl pin add --name kept bafkqabtimvwgy3yk >&2
                peer=$(docker ps --quiet)
                docker healthcheck run "$peer"
                docker exec "$peer" bash -c 'stat --format "runs as %u" $(grep --files-with-matches ^ipfs-cluster /proc/[0-9]*/comm)'
                # what Docker gives it before it ends it
                docker stop --time 10 "$peer" >&2
                docker inspect --format 'ended with {{.State.ExitCode}}' "$peer"
                docker run --rm --volume peer:/data/ipfs-cluster pinion state export
                # a volume of root's, as a folder of the host's is
                mkdir "$WORK/volume"
                chmod 700 "$WORK/volume"
                docker run --rm --volume "$WORK/volume:/data/ipfs-cluster" pinion id >&2
                stat --format 'belongs to %u' "$WORK/volume/service.json"
                """).expectSuccess();
        assertThat(said)
                .containsSubsequence("runs as 1000\n", "ended with 0\n", "\"name\":\"kept\"", "belongs to 1000\n");
    }

    @Test
    void threeContainersFindEachOtherAndPin() {
        assertThat(containers
                        .run(ManualSection.of("deploy/containers.md", "Several containers")
                                        .block(0) + """
                                compose() { docker compose --file etc/deploy/docker/compose.yaml "$@"; }
                                trap 'compose down --volumes >&2' EXIT
                                for i in {1..120}; do
                                    seen=$(compose exec -T cluster1 ipfs-cluster-ctl peers ls | grep -c "Sees 2 other peers" || true)
                                    [ "$seen" != 3 ] || break
                                    sleep 1
                                done
                                cid=$(echo hello | compose exec -T cluster0 ipfs-cluster-ctl add -Q --wait -)
                                compose exec -T cluster2 ipfs-cluster-ctl status "$cid"
                                compose exec -T cluster2 entrypoint.sh health
                                """)
                        .expectSuccess())
                .containsSubsequence(": PINNED", ": PINNED", ": PINNED");
    }
}
