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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/** What ./pinion package makes, installed on a system without Java. */
@LongTest
class PackagesTest {
    private static final Path PACKAGES = Path.of("..", "..", "karaf-assembly", "packages", "target", "packages")
            .normalize();
    /** Makes a peer, adds a file, pins it, and stops. */
    private static final String MAIN_JOB = """
            export IPFS_CLUSTER_PATH=/srv/peer
            ipfs-cluster-service init --ipfs embedded
            ipfs-cluster-service daemon >/tmp/log 2>&1 &
            until ipfs-cluster-ctl id >/dev/null 2>&1; do kill -0 $!; sleep 0.2; done
            echo hello >/tmp/hello
            cid=$(ipfs-cluster-ctl add -Q --wait /tmp/hello)
            ipfs-cluster-ctl pin add --name again --wait "$cid"
            ipfs-cluster-ctl status "$cid"
            kill $!
            wait $!
            """;

    @TempDir
    private Path folder;

    private Program.Result installed(String how, Debian debian) {
        return debian.run(PACKAGES, "not command -v java\n" + how + MAIN_JOB);
    }

    private Debian debian() {
        Optional<Debian> debian = Debian.in(folder);
        assumeTrue(debian.isPresent(), "no Debian here");
        return debian.get();
    }

    @BeforeEach
    void packagesAreMade() {
        assumeTrue(Files.exists(PACKAGES.resolve("SHA256SUMS")), "no packages: ./pinion package makes them");
    }

    @Test
    void everyArchiveAndPackageHasTheReadmeTheManualTheNoticeAndTheLicences() {
        debian().run(PACKAGES, """
                        for file in $(find /mnt -name '*.tar.gz' -o -name '*.deb'); do
                            case $file in
                                *.deb) dpkg-deb --contents "$file" ;;
                                *) tar -tzf "$file" ;;
                            esac >/tmp/listing
                            for name in README.md manual/index.html LICENSE NOTICE licenses/spdx/BSD-3-Clause.txt; do
                                grep -Eq "(^[^/]*|/usr/lib/pinion)/$name$" /tmp/listing || { echo "$file lacks $name" >&2; exit 1; }
                            done
                        done
                        """).expectSuccess();
    }

    @Test
    void theArchiveWithoutARuntimeAsksForJavaAndTakesTheOneItIsGiven() {
        Debian debian = debian();
        String unpack = """
                tar -xzf "$(ls /mnt/pinion-*.tar.gz | grep -v linux)" -C /opt
                ln -s /opt/pinion-*/bin/* /usr/local/bin/
                """;
        Program.Result without = debian.run(PACKAGES, unpack + "ipfs-cluster-service version");
        assertThat(without.exitCode()).isEqualTo(1);
        assertThat(without.err()).contains("no Java found");
        String runtime = """
                mkdir /tmp/other
                tar -xzf /mnt/pinion-*-linux-*.tar.gz -C /tmp/other
                export JAVA_HOME=$(echo /tmp/other/pinion-*/jre)
                """;
        assertThat(installed(runtime, debian).expectSuccess()).contains("PINNED");
    }

    @Test
    void theArchiveWithARuntimeNeedsNothingButSystemd() {
        assertThat(debian().run(
                                PACKAGES,
                                "cd /mnt\n"
                                        + ManualSection.of("deploy/servers.md", "Any server with systemd")
                                                .block(0) + """
                echo hello >/tmp/hello
                ipfs-cluster-ctl status "$(ipfs-cluster-ctl add -Q --wait /tmp/hello)"
                """)
                        .expectSuccess())
                .contains("PINNED");
    }

    @Test
    void theDebianPackageBringsUserServiceManualAndCompletionAndLeavesThePins() {
        debian().run(
                        PACKAGES,
                        """
                cd /mnt
                """
                                + ManualSection.of("deploy/servers.md", "A server with Debian or Ubuntu")
                                        .block(0) + """
                echo hello >/tmp/hello
                cid=$(ipfs-cluster-ctl add -Q --wait /tmp/hello)

                not ipfs-cluster-ctl --token '' id
                CLUSTER_TOKEN=$(cut -d= -f2 /etc/ipfs-cluster/admin.env) ipfs-cluster-ctl whoami | grep admin

                ipfs-cluster-service shell cluster:pin-ls | grep "$cid"
                install -d -o ipfs /srv/disk
                ipfs-cluster-ctl disks add /srv/disk 2>&1 | grep -F ReadWritePaths=-/srv/disk
                # again, as an upgrade does
                before=$(systemctl show --property MainPID ipfs-cluster)
                dpkg -i /mnt/pinion_*.deb
                test "$before" != "$(systemctl show --property MainPID ipfs-cluster)"
                ipfs-cluster-ctl status "$cid" | grep PINNED
                # as an upgrade from a release with another protocol does
                sh /var/lib/dpkg/info/pinion.postinst configure 0.4.0 2>&1 | grep 'systemctl start ipfs-cluster'
                not systemctl is-active ipfs-cluster
                systemctl start ipfs-cluster

                test "$(stat -c %U:%a /var/lib/ipfs-cluster)" = ipfs:700
                grep -q '<h1' /usr/lib/pinion/manual/operate/recovery.html
                dpkg --listfiles pinion | grep -Fx /usr/share/doc/pinion/manual
                zcat /usr/share/man/man1/ipfs-cluster-ctl.1.gz | grep 'peers ls'
                . /usr/share/bash-completion/completions/ipfs-cluster-service
                complete -p ipfs-cluster-service

                dpkg --purge pinion
                not systemctl is-active ipfs-cluster
                test -e /var/lib/ipfs-cluster/peer/identity.json
                not test -e /usr/lib/pinion
                """)
                .expectSuccess();
    }

    /** Its cluster is away meanwhile: a follower waits for that while it runs. */
    @Test
    void aFollowerIsAServiceThatSaysWhenItIsReady() {
        String follow = ManualSection.of("deploy/servers.md", "A follower as a service")
                .block(0)
                .replace("https://example.org/service.json", "http://127.0.0.1:8000/service.json");
        assertThat(debian().run(PACKAGES, """
                dpkg -i /mnt/pinion_*.deb >&2
                mkdir /srv/www
                cat >/srv/www/service.json <<END
                {
                  "cluster": {
                    "secret": "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff",
                    "peer_addresses": ["/ip4/127.0.0.1/tcp/9/p2p/12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5"],
                    "listen_multiaddress": ["/ip4/127.0.0.1/tcp/0"]
                  },
                  "consensus": {"crdt": {"cluster_name": "pictures", "trusted_peers": ["*"]}},
                  "informer": {"tags": {}},
                  "datastore": {"pebble": {}}
                }
                END
                python3 -m http.server --directory /srv/www 8000 >/dev/null 2>&1 &
                """ + follow + """
                systemctl is-active ipfs-cluster-follow@pictures
                """).expectSuccess()).endsWith("\nactive\n");
    }

    /** As roles and scripts for IPFS Cluster do it, whose archives have these names and folders. */
    @Test
    void archivesWithOneProgramWorkThroughLinks() {
        assertThat(installed("""
                for program in ipfs-cluster-service ipfs-cluster-ctl; do
                    mkdir -p /opt/ipfs-cluster/v1
                    tar -xzf /mnt/$program/v*/${program}_v*_linux-*.tar.gz -C /opt/ipfs-cluster/v1
                    ln -s /opt/ipfs-cluster/v1/$program/$program /usr/local/bin/$program
                done
                """, debian()).expectSuccess()).contains("PINNED");
    }

    @Test
    void sumsAndBillOfMaterialsFitThePackages() throws Exception {
        Program.run(Map.of(), PACKAGES, InputStream.nullInputStream(), List.of("sha256sum", "--check", "SHA256SUMS"))
                .expectSuccess();
        Path bill;
        try (var files = Files.newDirectoryStream(PACKAGES, "*.cdx.json")) {
            bill = files.iterator().next();
        }
        JsonNode components = new ObjectMapper().readTree(bill.toFile()).get("components");
        assertThat(components.findValuesAsText("name"))
                .contains("openjdk", "rocksdbjni", "ratis-server", "jetty-server", "org.pinion.cluster");
        assertThat(components)
                .allSatisfy(component ->
                        assertThat(component.path("version").asText()).isNotEmpty());
    }
}
