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
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/** The playbooks of etc/deploy/ansible, run on a server. */
@LongTest
class AnsibleTest {
    private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
    private static final Path PACKAGES = ROOT.resolve("karaf-assembly/packages/target/packages");

    /** The folder with the packages of the last release, from which the servers are upgraded. */
    private static final String EARLIER = "PINION_EARLIER_PACKAGES";

    /** Sets {@code $old} and {@code $new} to the versions of the two archives in /mnt/dist. */
    private static final String VERSIONS = """
            read -r old new < <(ls /mnt/dist | sed -n 's/^pinion-\\(.*\\)-linux-.*/\\1/p' | sort -V | paste -sd' ')
            test -n "$new"
            """;

    @TempDir
    private Path folder;

    private Debian debian() {
        assumeTrue(Files.exists(PACKAGES.resolve("SHA256SUMS")), "no packages: ./pinion package makes them");
        assumeTrue(System.getenv(EARLIER) != null, EARLIER + " is not set: ./pinion test --long builds the release");
        Optional<Debian> debian = Debian.in(folder);
        assumeTrue(debian.isPresent(), "no Debian here");
        return debian.get();
    }

    /** A folder with the playbooks, and in {@code dist} the real archives of the last release and of this build. */
    private Path playbooksAndArchives() throws IOException {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        Program.script(
                        Duration.ofMinutes(1),
                        Map.of("PACKAGES", PACKAGES.toString(), "ROOT", ROOT.toString()),
                        shared,
                        """
                cp -r "$ROOT/etc/deploy/ansible" .
                mkdir dist
                cp {"$PINION_EARLIER_PACKAGES","$PACKAGES"}/pinion-*-linux-*.tar.gz dist
                cd dist
                sha256sum *.tar.gz >SHA256SUMS
                """)
                .expectSuccess();
        return shared;
    }

    /** With the inventory that the page gives, as it is but for the address of the packages. */
    @Test
    void threeServersBecomeAClusterAndAreUpgradedAndRestartOneAfterTheOther() throws IOException {
        String upgraded = debian().run(
                        List.of("one.example.org", "two.example.org", "three.example.org"),
                        playbooksAndArchives(),
                        VERSIONS + """
                cp -r /mnt/ansible /root/ansible
                cd /root/ansible
                cat >hosts.yml <<'END'
                """
                                + ManualSection.of("deploy/servers.md", "Many servers with Ansible")
                                        .block(0) + """
                END
                cat >more.yml <<END
                dist_url: file:///mnt/dist
                ansible_ssh_executable: /usr/local/bin/to
                ansible_ssh_transfer_method: piped
                ansible_user: root
                END
                play() { ansible-playbook -i hosts.yml --extra-vars @more.yml "$@"; }
                ctl() { to one.example.org "CLUSTER_TOKEN=$token ipfs-cluster-ctl $*"; }

                together() {
                    for i in {1..60}; do
                        [ "$(ctl peers ls | grep -c 'Sees 2 other peers')" != 3 ] || break
                        sleep 1
                    done
                }

                play site.yml --extra-vars ipfs_cluster_version=$old
                token=$(to two.example.org 'cut -d= -f2 /etc/ipfs-cluster/admin.env')
                not to three.example.org 'ipfs-cluster-ctl id'
                together
                cid=$(echo hello | ctl add -Q --wait -)
                play site.yml --extra-vars ipfs_cluster_version=$new
                together
                for server in one two three; do
                    to $server.example.org "CLUSTER_TOKEN=$token ipfs-cluster-ctl version" | grep -F "pinion.$new" >&2
                done
                ctl status "$cid"
                # A peer that does not come back stops the rollout, and the next run finishes it.
                process() { to two.example.org 'systemctl show --property MainPID ipfs-cluster'; }
                before=$(process)
                to one.example.org 'echo CLUSTER_SECRET=wrong >>/etc/ipfs-cluster/admin.env'
                not play site.yml --extra-vars "ipfs_cluster_version=$new ipfs_cluster_fd_max=50000"
                test "$before" = "$(process)"
                to one.example.org 'sed -i /CLUSTER_SECRET/d /etc/ipfs-cluster/admin.env'
                play site.yml --extra-vars "ipfs_cluster_version=$new ipfs_cluster_fd_max=50000"
                test "$before" != "$(process)"
                together
                for server in one two three; do
                    to $server.example.org 'systemctl show --property ExecMainStartTimestampMonotonic,ActiveEnterTimestampMonotonic --value ipfs-cluster' | paste -sd' '
                done | sort -n

                later=$(echo later | ctl add -Q --wait --local --rmin 1 --rmax 1 -)
                ctl pin add --wait --wait-timeout 1m --rmin -1 --rmax -1 "$later" >&2
                test "$(to two.example.org "CLUSTER_TOKEN=$token ipfs-cluster-ctl cat $later")" = later

                play remove.yml --limit three.example.org --extra-vars ipfs_cluster_leave=true
                ctl peers ls | not grep three
                """)
                .expectSuccess();
        assertThat(upgraded).containsSubsequence(": PINNED", ": PINNED", ": PINNED");
        List<long[]> starts = upgraded.lines()
                .filter(line -> line.matches("\\d+ \\d+"))
                .map(line -> Stream.of(line.split(" "))
                        .mapToLong(Long::parseLong)
                        .sorted()
                        .toArray())
                .toList();
        assertThat(starts).hasSize(3);
        assertThat(starts.get(1)[0])
                .as("the second begins when the first is ready")
                .isGreaterThan(starts.get(0)[1]);
        assertThat(starts.get(2)[0])
                .as("the third begins when the second is ready")
                .isGreaterThan(starts.get(1)[1]);
    }

    /** One story, with the inventory that the page about it gives. */
    @Test
    void aPeerIsInstalledConfiguredUpgradedAndRemoved() throws IOException {
        debian().run(
                        playbooksAndArchives(),
                        VERSIONS + """
                cp -r /mnt/ansible /root/ansible
                cd /root/ansible
                cat >hosts.yml <<'END'
                """
                                + ManualSection.of("deploy/servers.md", "Many servers with Ansible")
                                        .block(0) + """
                END
                # this server is the first; how others reach the second is known, and nobody has heard of the third
                mkdir host_vars group_vars
                cat >host_vars/one.example.org.yml <<END
                ansible_connection: local
                ipfs_cluster_peername: first
                END
                echo 'ipfs_cluster_peer_addr: /dns4/two/tcp/9096/ipfs/12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5' \\
                    >host_vars/two.example.org.yml
                # names and forms of the role for IPFS Cluster
                cat >more.yml <<END
                dist_url: file:///mnt/dist
                ipfs_cluster_version: v$old
                ipfs_cluster_listen_multiaddresses: [/ip4/127.0.0.1/tcp/9096]
                ipfs_cluster_new: true
                ipfs_cluster_restapi_users: [{username: ann, password: secret}]
                ipfs_cluster_settings: {informer: {tags: {tags: {rack: a}}}}
                END
                play() { ansible-playbook -i hosts.yml --limit one.example.org --extra-vars @more.yml "$@"; }
                ctl() { ipfs-cluster-ctl --force-http --basic-auth ann:secret "$@"; }

                play site.yml
                echo hello >/tmp/hello
                cid=$(ctl add -Q --wait /tmp/hello)
                ctl id | grep first
                grep -x '/dns4/two/.*' /home/ipfs/.ipfs-cluster/peerstore
                before=$(systemctl show --property MainPID ipfs-cluster)
                play site.yml | grep 'changed=0 .*failed=0'

                # a wrong value is told, and the peer goes on
                not play site.yml --extra-vars ipfs_cluster_replication_factor_min=5
                test "$before" = "$(systemctl show --property MainPID ipfs-cluster)"

                ctl version | grep -F "pinion.$old"
                play site.yml --extra-vars ipfs_cluster_version=v$new
                test "$before" != "$(systemctl show --property MainPID ipfs-cluster)"
                ctl version | grep -F "pinion.$new"
                ctl status "$cid" | grep PINNED

                # What the peer has recorded outlasts the next run, and its disk stays writable.
                install -d -o ipfs /srv/disk
                sed -i "s/v$old/v$new/" more.yml
                play site.yml --extra-vars '{ipfs_cluster_writable_paths: [/srv/disk]}'
                ctl disks add /srv/disk
                env ipfs-cluster-service --config /home/ipfs/.ipfs-cluster shell feature:uninstall pinion-webhooks
                until grep -e -pinion-webhooks /home/ipfs/.ipfs-cluster/service.json; do sleep 1; done
                play site.yml --extra-vars ipfs_cluster_peername=renamed
                ctl id | grep renamed
                ctl disks ls | grep '/srv/disk.*active'
                grep -e -pinion-webhooks /home/ipfs/.ipfs-cluster/service.json

                play remove.yml
                not systemctl is-active ipfs-cluster
                not command -v ipfs-cluster-service
                test -e /home/ipfs/.ipfs-cluster/identity.json
                play remove.yml --extra-vars ipfs_cluster_remove_data=true
                not test -e /home/ipfs/.ipfs-cluster
                """)
                .expectSuccess();
    }
}
