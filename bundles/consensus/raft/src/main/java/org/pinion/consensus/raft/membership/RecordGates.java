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
package org.pinion.consensus.raft.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pinion.consensus.raft.storage.LogFeature;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;

/** The gates of all {@linkplain LogFeature features of the log}. Thread-safe. */
public record RecordGates(RecordGate records, RecordGate pinsInCommits) {
    public static RecordGates of(
            PeerId self, RaftTransport transport, PinStorage storage, RecordStorage records, Executors executors) {
        return new RecordGates(
                new RecordGate(LogFeature.RECORDS, self, transport, storage, records, executors),
                new RecordGate(LogFeature.PINS_IN_COMMITS, self, transport, storage, records, executors));
    }

    /** See {@link RecordGate#observe}. */
    void observe(List<PeerId> members) {
        records.observe(members);
        pinsInCommits.observe(members);
    }

    /** See {@link RecordGate#admitMember}. */
    CompletableFuture<Void> admitMember(PeerId peer, Supplier<CompletableFuture<Void>> add) {
        return records.admitMember(peer, () -> pinsInCommits.admitMember(peer, add));
    }

    /** See {@link RecordGate#checkCandidate}. */
    public void checkCandidate(PeerId candidate) {
        records.checkCandidate(candidate);
        pinsInCommits.checkCandidate(candidate);
    }
}
