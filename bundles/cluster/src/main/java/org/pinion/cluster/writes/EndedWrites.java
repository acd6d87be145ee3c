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
package org.pinion.cluster.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.internal.EndedOwners;
import org.pinion.toolkit.query.Query;

/**
 * Takes content into the trash whose owner has ended before anybody wrote its pin. A holder asks for that, because only its receipt shows that
 * the pin may be missing. Thread-safe.
 *
 * @spec bundles/cluster/README.md "Releasing"
 */
public final class EndedWrites {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Has a member write and remove the pins of those roots for which it knows an ended owner. */
    public static final Query<Roots, Outcome> TRASH = new Query<>("copies.trash", Roots.class, Outcome.class, TIMEOUT);

    private static final int BLOCKED = 410;

    /** Content that has a receipt and no pin at the caller. */
    public record Roots(List<Cid> roots) {}

    /**
     * The roots that have an ended owner.
     *
     * @param pinned those whose pin has been written
     * @param failed those whose pin cannot be written now
     */
    public record Outcome(List<Cid> pinned, List<Cid> failed) {}

    private final WriteServices services;
    private final Part<RecordCommits> commits;
    private final Part<EndedOwners> ended;

    EndedWrites(LocalPeer local, WriteServices services) {
        this.services = services;
        commits = local.part(RecordCommits.class);
        ended = local.part(EndedOwners.class);
    }

    Outcome trash(Roots request) {
        List<Cid> pinned = new ArrayList<>();
        List<Cid> failed = new ArrayList<>();
        Waits.await(commits.get().barrier(), TIMEOUT, "catching up with the records");
        Optional<EndedOwners> owners = Optional.ofNullable(ended.now());
        for (Cid root : request.roots) {
            try {
                owners.flatMap(ledger -> ledger.find(root)).ifPresent(owner -> {
                    pin(root, owner);
                    pinned.add(root);
                });
            } catch (ClusterException e) {
                // Content that a denylist blocks cannot return anyway.
                if (e.httpStatus() != BLOCKED) {
                    failed.add(root);
                }
            }
        }
        return new Outcome(pinned, failed);
    }

    private void pin(Cid root, PinOwner owner) {
        List<PeerId> holders =
                ContentWrite.findCopies(services, root, owner.terms().replicationMin());
        Pin content = Pin.of(root, owner.terms()).withAllocations(holders);
        Waits.await(services.pins().pinCommitted(owner, content, holders), TIMEOUT, "pinning " + root);
    }
}
