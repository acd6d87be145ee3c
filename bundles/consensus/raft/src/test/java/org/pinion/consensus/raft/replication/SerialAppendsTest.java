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
package org.pinion.consensus.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

/** Entries that a leader sends again are never acknowledged before they are durable. */
class SerialAppendsTest {
    private static final AppendEntriesRequestProto HEARTBEAT = AppendEntriesRequestProto.getDefaultInstance();
    private static final AppendEntriesRequestProto ENTRY =
            HEARTBEAT.toBuilder().addEntries(LogEntryProto.getDefaultInstance()).build();

    private final List<CompletableFuture<AppendEntriesReplyProto>> given = new ArrayList<>();
    private final SerialAppends appends = new SerialAppends(
            request -> {
                given.add(new CompletableFuture<>());
                return given.get(given.size() - 1);
            },
            Duration.ofMillis(10));

    @Test
    void entriesWaitUntilThoseBeforeThemAreOnDiskAndHeartbeatsDoNot() throws IOException {
        appends.append(ENTRY);

        assertThatThrownBy(() -> appends.append(ENTRY)).hasMessage("earlier entries are not durable after 10 ms");
        appends.append(HEARTBEAT);
        assertThat(given).hasSize(2);

        given.get(0).complete(AppendEntriesReplyProto.getDefaultInstance());
        appends.append(ENTRY);
        assertThat(given).hasSize(3);
        assertThat(appends.hasFailed()).isFalse();
    }

    @Test
    void afterAFailedWriteNoEntryIsTaken() throws IOException {
        appends.append(ENTRY);
        given.get(0).completeExceptionally(new IOException("No space left on device"));

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> appends.append(ENTRY)).hasMessageContaining("No space left");
        }
        assertThat(given).hasSize(1);
        assertThat(appends.hasFailed()).isTrue();
    }
}
