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
package org.pinion.invitations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.config.Secrets;
import org.pinion.toolkit.credential.Creator;

class InvitationStoreTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ManualExecutors executors = new ManualExecutors();
    private InvitationStore store;

    @BeforeEach
    void start(@TempDir Path folder) {
        store = open(folder, executors);
    }

    static InvitationStore open(Path folder, ManualExecutors executors) {
        return new InvitationStore(
                folder.resolve("invitations"),
                executors.clock(),
                stub(
                        Secrets.class,
                        Map.of(
                                "clusterSecret",
                                none -> Optional.of(new byte[32]),
                                "otherClusterSecrets",
                                none -> List.of())));
    }

    @Test
    void neitherUsedNorExpiredInvitationsCountAgainstTheLimit() {
        store.use(store.create(HOUR, Creator.OPERATOR).id(), peer(1));
        IntStream.range(0, InvitationStore.MAX_OPEN).forEach(number -> store.create(HOUR, Creator.OPERATOR));
        assertThatThrownBy(() -> store.create(HOUR, Creator.OPERATOR)).hasMessageContaining("100 open invitations");

        executors.advance(HOUR);
        InvitationStore.Entry entry = store.create(HOUR, Creator.OPERATOR);
        assertThat(store.open()).containsExactly(entry);
    }

    @Test
    void linesWithoutSecretsAreBoundToThePresentOnesAndAUsedOneGetsNoRetry(@TempDir Path folder) throws IOException {
        String keyAndEnd =
                " " + "ab".repeat(32) + " " + executors.clock().instant().plus(HOUR) + " ";
        Path file = Files.write(
                folder.resolve("invitations"), List.of("open" + keyAndEnd + "-", "used" + keyAndEnd + peer(1)));

        store = open(folder, executors);

        assertThat(store.open()).extracting(InvitationStore.Entry::id).containsExactly("open");
        assertThat(store.find("used").orElseThrow().joined()).isTrue();
        assertThat(Files.readAllLines(file)).hasSize(2).allMatch(line -> line.split(" ", -1).length == 6);
    }

    @Test
    void revokingRemovesOneInvitation() {
        InvitationStore.Entry kept = store.create(HOUR, Creator.OPERATOR);
        InvitationStore.Entry revoked = store.create(HOUR, Creator.OPERATOR);

        assertThat(store.revoke(revoked.id())).contains(revoked);
        assertThat(store.revoke(revoked.id())).isEmpty();
        assertThat(store.open()).containsExactly(kept);
    }

    @Test
    void aPeerIsAwaitedFromTheUseOfItsInvitationUntilItHasJoined() {
        store.use(store.create(HOUR, Creator.OPERATOR).id(), peer(1));
        assertThat(List.of(peer(1), peer(2))).filteredOn(store::awaits).containsExactly(peer(1));

        store.markJoined(peer(1)::equals);
        assertThat(store.awaits(peer(1))).isFalse();
    }
}
