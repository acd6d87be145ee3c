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
package org.pinion.consensus.raft.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.ipld.multiformats.Cid;

class PendingWritesTest {
    private static final UUID CLIENT = new UUID(1, 1);

    private final ConditionalCommand first = pin(1);
    private final ConditionalCommand second = pin(2);
    private final PendingWrites group =
            new PendingWrites(List.of(first, second), new RequestId(CLIENT, 3), new RequestId(CLIENT, 5));

    private static ConditionalCommand pin(int value) {
        return new ConditionalCommand(
                new PinCommand(Cid.parse("bafkqaaa"), new byte[] {(byte) value}),
                new byte[0],
                new CompletableFuture<>());
    }

    @Test
    void theEntryOfAnAttemptShowsWhichChangesWereAccepted() {
        group.entryApplied(new RequestId(CLIENT, 5), 40, List.of(pin(2).change()));

        assertThat(group.completeFromLog()).hasValue(40);
        assertThat(first.accepted()).isCompletedWithValue(false);
        assertThat(second.accepted()).isCompletedWithValue(true);
    }

    @Test
    void anEqualChangeOfAnotherPeerOrAnEarlierGroupDoesNotCount() {
        group.entryApplied(new RequestId(new UUID(2, 2), 5), 40, List.of(first.change()));
        group.entryApplied(new RequestId(CLIENT, 4), 41, List.of(first.change()));

        assertThat(group.completeFromLog()).isEmpty();
        assertThat(first.accepted()).isNotDone();
    }

    @Test
    void aSnapshotLeavesTheOutcomeUnknown() {
        group.snapshotInstalled();

        assertThat(group.completeFromLog()).isPresent();
        assertThatThrownBy(() -> first.accepted().getNow(false))
                .hasMessageContaining("may or may not have been committed");
    }
}
