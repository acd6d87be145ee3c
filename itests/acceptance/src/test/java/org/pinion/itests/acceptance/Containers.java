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

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/**
 * Real containers of the image that etc/deploy/docker makes, on networks that end at this machine. Podman runs them, and its
 * images stay below {@code target}; the rest ends with the script that uses them.
 */
final class Containers {
    private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
    private static final Path STORE = Path.of("target", "containers").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(7);
    /** The base is what the Dockerfile names; made here, it needs no registry. */
    private static final String BUILD = """
            type podman runc docker-compose >&2
            base=docker.io/library/debian:bookworm-slim
            if ! podman image exists $base; then
                mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | grep -m 1 '/debian/')
                rm -rf "$STORE/base" # what an earlier try left
                env --unset=TMPDIR debootstrap --variant=minbase bookworm "$STORE/base" "$mirror"
                tar --create --directory="$STORE/base" . | podman import - $base
                rm -rf "$STORE/base"
            fi
            podman run --rm --network=none $base true
            cd "$ROOT"
            docker() { podman "$1" --network=host --format=docker --pull=never "${@:2}"; }
            """;

    private final Path work;

    private Containers(Path work) {
        this.work = work;
    }

    /** Builds the image as the page says; empty, after a line that says why, where that cannot be. */
    static Optional<Containers> in(Path work) {
        Containers containers = new Containers(work);
        String build = ManualSection.of("deploy/containers.md", "One container")
                .block(0)
                .lines()
                .filter(line -> line.startsWith("docker build "))
                .collect(Collectors.joining());
        Program.Result built = containers.script("--mount", BUILD + build + "\npodman image prune --force");
        if (built.exitCode() == 0) {
            return Optional.of(containers);
        }
        String said = (built.out() + built.err()).strip();
        System.out.println("skipped what needs containers: " + said.substring(said.lastIndexOf('\n') + 1));
        return Optional.empty();
    }

    /** Runs a script in the project's folder, where {@code docker} and {@code docker compose} are commands. */
    Program.Result run(String script) {
        return script("--net --mount --pid --fork --kill-child --mount-proc", """
                ip link set lo up
                podman rm --all --force >&2
                podman volume rm --all --force >&2
                cd "$ROOT"
                """ + script);
    }

    private Program.Result script(String namespaces, String script) {
        try (InputStream functions = getClass().getResourceAsStream("/namespaces/containers.sh")) {
            Files.write(work.resolve("containers.sh"), functions.readAllBytes());
            Files.writeString(work.resolve("script.sh"), ". \"$WORK/containers.sh\"\n" + script);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> environment = Map.of(
                "ROOT", ROOT.toString(),
                "STORE", STORE.toString(),
                "WORK", work.toString(),
                "PATH", Program.distribution().resolve("bin") + ":" + System.getenv("PATH"));
        return Program.script(LIMIT, environment, work, "exec unshare " + namespaces + " bash \"$WORK/script.sh\"");
    }
}
