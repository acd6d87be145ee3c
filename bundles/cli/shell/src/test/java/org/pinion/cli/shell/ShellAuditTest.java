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
package org.pinion.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.SettingDescription;
import org.pinion.spi.config.internal.SettingsCatalog;

/** What the shell's commands leave in the audit log. */
class ShellAuditTest {
    private static final String CID = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";

    private final FakePeer peer = new FakePeer();
    private final List<AuditEntry> entries = new CopyOnWriteArrayList<>();

    @BeforeEach
    void listen() {
        peer.services.put(AuditLog.class, entries::add);
    }

    @AfterEach
    void close() {
        peer.close();
    }

    private static List<String> lines(List<AuditEntry> entries) {
        return entries.stream()
                .map(entry -> (entry.action() + " " + entry.target()).strip() + " " + entry.status())
                .toList();
    }

    @Test
    void aChangeIsRecordedOnceAndReadsAreNot() {
        peer.run("pin-add", CID);
        peer.run("pin-ls");
        peer.run("status", CID);

        assertThat(entries).singleElement().satisfies(entry -> {
            assertThat(entry.caller().credential()).isEqualTo("shell");
            assertThat(entry.target()).contains(CID);
            assertThat(entry.status()).isEqualTo(200);
        });
    }

    @Test
    void aRefusalIsRecordedWithItsReason() {
        peer.put(Pinset.class, (name, arguments) -> {
            throw new ClusterException(ErrorCode.NOT_FOUND, "\"it\" is not pinned");
        });

        assertThatThrownBy(() -> peer.run("pin-rm", CID)).isInstanceOf(ShellFailure.class);

        assertThat(entries).extracting(AuditEntry::message).containsExactly("\"it\" is not pinned");
    }

    @Test
    void settingsAreRecordedWithoutSecrets() {
        peer.put(
                SettingsCatalog.class,
                (name, arguments) -> name.equals("sections")
                        ? List.of("cluster")
                        : List.of(
                                new SettingDescription("cluster", "peername", "", "", "", "", false, List.of()),
                                new SettingDescription("cluster", "secret", "", "", "", "", true, List.of())));
        peer.put(LiveConfig.class, (name, arguments) -> {
            if (name.equals("set") && !arguments[0].equals("cluster.peername")) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, arguments[1] + " is invalid");
            }
            return "done";
        });

        peer.run("config-set", "cluster.peername", "one");
        peer.run("swap", "pintracker", "map");
        for (String key : List.of("cluster.secret", "cluster.secert", "cluster.secret=hunter2")) {
            assertThatThrownBy(() -> peer.run("config-set", key, "hunter2")).hasMessageContaining("hunter2 is invalid");
        }

        assertThat(lines(entries))
                .containsExactly(
                        "ConfigSet cluster.peername=one 200",
                        "Swap pintracker=map 200",
                        "ConfigSet cluster.secret 400",
                        "ConfigSet cluster.secert 400",
                        "ConfigSet cluster.secret 400");
        assertThat(entries.toString()).doesNotContain("hunter2");
    }

    @Test
    void karafsChangingCommandsAreFoundInALine() {
        String line = "bundle:list | grep 'x; stop 1'; bundle:stop 12 && install x; config:property-set key hunter2;"
                + " feature:install --help; cluster:pin-add " + CID;

        assertThat(lines(KarafCommandAudit.entries(ShellUser.LOCAL, line, 200)))
                .containsExactly("bundle:stop 12 200", "install x 200", "config:property-set 200");
    }
}
