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

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** A group of conditional writes in flight. If a response is lost, this peer's own log has the outcome. Thread-safe. */
final class PendingWrites {
    private final List<ConditionalCommand> commands;
    private final RequestId request;
    private final RequestId firstAttempt;
    private volatile @Nullable Entry logged;
    private volatile boolean missedEntries;

    private record Entry(long index, List<PinCommand> changes) {}

    /**
     * Creates a group.
     *
     * @param request its ID in {@link GroupCommit}, which all attempts share
     * @param firstAttempt its ID in the log; the retries have the same client, and higher numbers
     */
    PendingWrites(List<ConditionalCommand> commands, RequestId request, RequestId firstAttempt) {
        this.commands = commands;
        this.request = request;
        this.firstAttempt = firstAttempt;
    }

    RequestId request() {
        return request;
    }

    List<ConditionalCommand> commands() {
        return commands;
    }

    void entryApplied(RequestId id, long index, List<PinCommand> changes) {
        if (id.client().equals(firstAttempt.client()) && id.number() >= firstAttempt.number()) {
            logged = new Entry(index, changes);
        }
    }

    void snapshotInstalled() {
        missedEntries = true;
    }

    /** Stores the outcome in each command, and returns the index that their callers have to await. */
    long complete(ConditionalResponse response) {
        for (int i = 0; i < commands.size(); i++) {
            commands.get(i).accepted().complete(response.accepted().get(i));
        }
        return response.index();
    }

    /** As {@link #complete}, from the entries applied so far. Returns nothing if none of them can be an attempt of this group. */
    OptionalLong completeFromLog() {
        Entry entry = logged;
        if (entry != null) {
            return OptionalLong.of(complete(
                    new ConditionalResponse(entry.index(), ConditionalCommand.positions(commands, entry.changes()))));
        }
        if (!missedEntries) {
            return OptionalLong.empty();
        }
        for (ConditionalCommand command : commands) {
            command.accepted()
                    .completeExceptionally(new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            "the change of " + command.subject() + " may or may not have been committed, because this"
                                    + " peer has lost the leader's response; check the pin before you repeat it"));
        }
        return OptionalLong.of(-1);
    }
}
