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
package org.pinion.names.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.names.resolver.ResolverFixture.A;
import static org.pinion.names.resolver.ResolverFixture.B;
import static org.pinion.names.resolver.ResolverFixture.TTL;
import static org.pinion.names.resolver.ResolverFixture.failure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.ResolvedName;

class RecordRoutingTest {
    private static final PrivateKey KEY = PrivateKey.generate(KeyType.ED25519);
    private static final PeerId NAME = PeerId.of(KEY);
    private static final IpfsPath PATH = IpnsNames.path(NAME);

    @TempDir
    private Path folder;

    private ResolverFixture peer;

    @BeforeEach
    void open() {
        peer = new ResolverFixture(folder);
    }

    @Test
    void anOlderRecordIsNeverAcceptedNotEvenAfterARestartOrTheExpiryOfTheNewerOne() {
        peer.network.put(NAME, peer.record(KEY, B, 2, Duration.ofHours(1)));
        assertThat(peer.value(PATH)).isEqualTo(B);

        peer.publish(KEY, A, 1);
        peer.restart("");
        assertThat(peer.value(PATH)).isEqualTo(B);
        assertThat(failure(peer.records.put(peer.network.get(NAME), true))).hasMessageContaining("sequence 2");

        peer.executors.advance(Duration.ofHours(2));
        assertThat(failure(peer.resolve(PATH))).hasMessageContaining("only an older record with sequence 1");
        peer.publish(KEY, A, 3);
        assertThat(peer.value(PATH)).isEqualTo(A);
    }

    @Test
    void aRecordThatWasPutOfflineResolvesAfterARestartUntilItExpires() {
        peer.online = false;
        peer.records.put(peer.record(KEY, A, 0, Duration.ofHours(1)), true).join();
        peer.restart("");
        assertThat(peer.value(PATH)).isEqualTo(A);

        peer.executors.advance(Duration.ofMinutes(61));
        assertThat(failure(peer.resolve(PATH))).hasMessageContaining("the last known record expired");
    }

    @Test
    void aPutThatNobodyAcceptedLeavesTheNameAsItWas() {
        peer.records.put(peer.record(KEY, A, 0, Duration.ofHours(1)), false).join();
        peer.online = false;
        assertThat(failure(peer.records.put(peer.record(KEY, B, 1, Duration.ofHours(1)), false))
                        .code())
                .isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(peer.value(PATH)).isEqualTo(A);
        peer.restart("");
        assertThat(peer.value(PATH)).isEqualTo(A);
    }

    @Test
    void anExpiredRecordIsNotPut() {
        assertThat(failure(peer.records.put(peer.record(KEY, A, 0, Duration.ofSeconds(-1)), true)))
                .hasMessageContaining("expired");
        assertThat(peer.network).isEmpty();
    }

    @Test
    void aPutIsSeenAtOnceAndASlowerLookupDoesNotUndoIt() {
        peer.publish(KEY, A, 1);
        CompletableFuture<Void> slow = new CompletableFuture<>();
        peer.latency = slow;
        CompletableFuture<ResolvedName> running = peer.resolve(PATH);
        peer.latency = CompletableFuture.completedFuture(null);
        peer.records.put(peer.record(KEY, B, 2, Duration.ofHours(1)), false).join();
        slow.complete(null);
        assertThat(running.join().path()).hasToString(B);
        assertThat(peer.value(PATH)).isEqualTo(B);
    }

    @Test
    void aLocalNameSwitchesAtOnceAndNeedsNoNetwork() {
        peer.publish(KEY, B, 9);
        peer.local.put(NAME, peer.record(KEY, A, 1, Duration.ofHours(1)));
        assertThat(peer.value(PATH)).isEqualTo(A);
        peer.local.put(NAME, peer.record(KEY, A + "/new", 2, Duration.ofHours(1)));
        assertThat(peer.value(PATH)).isEqualTo(A + "/new");
        assertThat(peer.lookups).isZero();
        assertThat(peer.records.lookUp(NAME).join().sequence()).isEqualTo(9);
    }

    @Test
    void namesResolveAndArePublishedWhileNothingCanBeWritten() throws IOException {
        Files.createFile(folder.resolve("resolved"));
        Files.createFile(folder.resolve("published"));
        peer.publish(KEY, B, 2);
        assertThat(peer.value(PATH)).isEqualTo(B);
        peer.publish(KEY, A, 1);
        peer.executors.advance(TTL);
        assertThat(peer.value(PATH)).isEqualTo(B);

        peer.records.put(peer.record(KEY, A, 3, Duration.ofHours(1)), true).join();
        peer.online = false;
        assertThat(peer.records.put(peer.record(KEY, B, 4, Duration.ofHours(1)), true))
                .isCompletedExceptionally();
    }

    @Test
    void aFullFolderDropsItsOldestRecords() throws IOException {
        RecordFolder small = new RecordFolder(folder, 10);
        small.write(peer.record(KEY, A, 0, TTL));
        Files.setLastModifiedTime(folder.resolve(IpnsNames.text(NAME) + ".ipns-record"), FileTime.fromMillis(0));
        for (int i = 0; i < 11; i++) {
            small.write(peer.record(PrivateKey.generate(KeyType.ED25519), A, 0, TTL));
        }
        assertThat(folder.toFile().list()).hasSize(10);
        assertThat(small.read(NAME)).isEmpty();
    }
}
