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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.itests.testkit.Program;

/**
 * A small Debian of its own, with systemd and without Java, on which things are installed as on a new server: what it writes
 * stays in one folder, and it has no network but its loopback. Nothing outlives the script that it is booted for.
 */
final class Debian {
    private static final Path BASE = Path.of("target", "debian").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final String INSTALL = """
            mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | grep -m 1 '/debian/')
            rm -rf "$FRESH" # what an earlier try left
            unset TMPDIR    # a folder of this system, not of that one
            debootstrap --variant=minbase --include=systemd-sysv,dbus,python3 bookworm "$FRESH" "$mirror"
            export DEBIAN_FRONTEND=noninteractive
            chroot "$FRESH" apt-get install --yes --no-install-recommends ansible-core
            """;
    private static final String BOOT = """
            mount -t overlay overlay -o "lowerdir=$BASE,upperdir=$WORK/upper,workdir=$WORK/work" "$WORK/root"
            cd "$WORK/root"
            printf 'not() { ! "$@"; }\n%s' "$SCRIPT" >srv/script
            cat >etc/systemd/system/script.service <<'END'
            [Service]
            Type=idle
            WorkingDirectory=/root
            Environment=HOME=/root LANG=C.UTF-8
            ExecStart=/bin/bash -c "bash -e /srv/script >/srv/out 2>/srv/err; echo $$? >/srv/code; systemctl poweroff"
            END
            mkdir -p etc/systemd/system/multi-user.target.wants
            ln -sf ../script.service etc/systemd/system/multi-user.target.wants/
            rm -f srv/code
            SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --quiet --directory=. --register=no --keep-unit \\
                --private-network --bind-ro="$SHARED:/mnt" --boot </dev/null >srv/console 2>&1 || true
            if ! [ -e srv/code ]; then
                cat srv/console >&2
                exit 1
            fi
            cat srv/out
            cat srv/err >&2
            exit "$(cat srv/code)"
            """;

    /**
     * Each server boots with an address and a name on a network that ends at this machine. The script runs beside them, where
     * the program {@code to} takes the part of ssh: its last words are a server and a command.
     */
    private static final String SERVERS = """
            layer() {
                mkdir -p "$WORK/$1"/{upper,work,root}
                mount -t overlay overlay \\
                    -o "lowerdir=$BASE,upperdir=$WORK/$1/upper,workdir=$WORK/$1/work" "$WORK/$1/root"
            }
            layer control
            control=$WORK/control/root
            ip link set lo up
            ip link add servers type bridge
            ip link set servers up
            echo "127.0.0.1 localhost" >"$control/etc/hosts"
            number=1
            for name in $NAMES; do
                number=$((number + 1))
                echo "10.98.0.$number $name" >>"$control/etc/hosts"
            done
            number=1
            for name in $NAMES; do
                number=$((number + 1))
                layer "$name"
                cp "$control/etc/hosts" "$WORK/$name/root/etc/hosts"
                SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --quiet --directory="$WORK/$name/root" \\
                    --machine="${name%%.*}" --register=no --keep-unit --network-bridge=servers \\
                    --bind-ro="$SHARED:/mnt" --boot </dev/null >"$WORK/$name/console" 2>&1 &
                for tries in {1..300}; do
                    leader=$(pgrep --parent $! --exact systemd || true)
                    [ -z "$leader" ] || break
                    sleep 0.1
                done
                if [ -z "$leader" ]; then
                    cat "$WORK/$name/console" >&2
                    exit 1
                fi
                echo "$leader" >"$control/srv/$name"
                nsenter --target "$leader" --net ip address add "10.98.0.$number/24" dev host0
                nsenter --target "$leader" --net ip link set host0 up
            done
            for name in $NAMES; do
                for tries in {1..300}; do
                    state=$(nsenter --target "$(<"$control/srv/$name")" --all --root systemctl is-system-running 2>&1 || true)
                    [[ $state != running && $state != degraded ]] || break
                    sleep 0.2
                done
            done
            cat >"$control/usr/local/bin/to" <<'END'
            #!/bin/bash
            exec nsenter --target "$(cat "/srv/${@: -2:1}")" --all --root -- \\
                env -i HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \\
                /bin/sh -c "cd; ${@: -1}"
            END
            chmod 755 "$control/usr/local/bin/to"
            mount --bind /proc "$control/proc"
            mount --bind /dev "$control/dev"
            mount --bind "$SHARED" "$control/mnt"
            printf 'not() { ! "$@"; }\n%s' "$SCRIPT" >"$control/srv/script"
            exec chroot "$control" env -i HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \\
                bash -e /srv/script
            """;

    private final Path work;

    private Debian(Path work) {
        this.work = work;
    }

    /** Installs one in an empty folder; empty, after a line that says so, where rights or tools are missing. */
    static Optional<Debian> in(Path work) {
        try {
            if (!Files.exists(BASE)) {
                Path fresh = Files.createDirectories(BASE.resolveSibling("debian.new"));
                Program.Result made = run(Map.of("FRESH", fresh.toString()), INSTALL);
                if (made.exitCode() != 0) {
                    return skipped(made);
                }
                Files.move(fresh, BASE, StandardCopyOption.ATOMIC_MOVE);
            }
            for (String folder : List.of("upper", "work", "root")) {
                Files.createDirectories(work.resolve(folder));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Debian debian = new Debian(work);
        Program.Result tried = debian.run(work, "true");
        return tried.exitCode() == 0 ? Optional.of(debian) : skipped(tried);
    }

    private static Optional<Debian> skipped(Program.Result why) {
        String said = (why.out() + why.err()).strip();
        System.out.println("skipped what needs a Debian of its own: " + said.substring(said.lastIndexOf('\n') + 1));
        return Optional.empty();
    }

    /** Boots and runs a script of bash as root, with a folder of this machine at /mnt. A command that fails ends it; after {@code not} it has to fail. */
    Program.Result run(Path shared, String script) {
        return run(
                Map.of(
                        "BASE", BASE.toString(),
                        "WORK", work.toString(),
                        "SHARED", shared.toAbsolutePath().toString(),
                        "SCRIPT", script,
                        "BOOT", BOOT),
                "exec unshare --mount --pid --fork --kill-child --mount-proc bash -ec \"$BOOT\"");
    }

    /** Boots servers with those names, each with a folder of this machine at /mnt, and runs a script beside them. */
    Program.Result run(List<String> servers, Path shared, String script) {
        return run(
                Map.of(
                        "BASE", BASE.toString(),
                        "WORK", work.toString(),
                        "NAMES", String.join(" ", servers),
                        "SHARED", shared.toAbsolutePath().toString(),
                        "SCRIPT", script,
                        "SERVERS", SERVERS),
                "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash -ec \"$SERVERS\"");
    }

    private static Program.Result run(Map<String, String> environment, String script) {
        return Program.script(LIMIT, environment, Path.of("").toAbsolutePath(), script);
    }
}
