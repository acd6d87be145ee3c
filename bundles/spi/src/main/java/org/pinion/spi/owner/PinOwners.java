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
package org.pinion.spi.owner;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.records.DerivedPin;

/** What an {@link OwnerSource} calls to get and release pins. Threads and errors are those of {@link org.pinion.spi.cluster.Pinset}. */
public interface PinOwners {
    /** Writes the pin for an owner whose record is durable. The write survives a concurrent removal. Completes with the shared pin. */
    CompletionStage<Pin> claim(Claim claim);

    /** As {@link #claim(Claim)}, but may write inline. */
    CompletionStage<Pin> claim(Claim claim, InlinePermit permit);

    /** Adjusts a pin to its owners now, and removes it if all have ended. */
    CompletionStage<Void> reconcile(Cid cid);

    /** As {@link #reconcile(Cid)}, but may write inline. */
    CompletionStage<Void> reconcile(Cid cid, InlinePermit permit);

    /**
     * The pin of content that has none, for the commit that writes the record of this owner. Blocks on the disk.
     *
     * @param content as in {@link Claim}
     * @return empty if the pin has to be {@linkplain #claim claimed} after that commit
     */
    Optional<DerivedPin> firstPin(PinOwner owner, Pin content);

    /**
     * The removal of a pin that lists no other owner, for the commit that ends this one. That commit has to require that the owner's kind has no
     * other record of the CID. Blocks on the disk.
     *
     * @return empty if the pin is left to its review
     */
    Optional<DerivedPin> removalWith(Cid cid, OwnerId owner);

    /** Has a pin reviewed in a moment, because a record has changed. Never blocks; false if too many pins are waiting already. */
    boolean changed(Cid cid);

    /**
     * Whether a pin agrees with its owners; if not, some peer adjusts it soon. A source calls this for the CIDs whose pins or records have changed,
     * also while it was stopped, and keeps the record of an end at least until it is true.
     */
    boolean review(Cid cid);

    /** The time for irreversible decisions; empty while this peer cannot compare its clock with the others', or lacks their changes. */
    Optional<Instant> agreedTime();

    /**
     * The median of the members' clocks, or the later one of two, which a slow clock of this peer does not delay. It dates what will expire by
     * {@link #agreedTime}. Empty while this peer cannot compare its clock with the others'.
     */
    Optional<Instant> medianTime();

    /**
     * A new owner's request for its pin.
     *
     * @param owner the new owner
     * @param content the CID and type, with the peers that have the blocks as allocations, or those to prefer as user allocations
     * @param parts the shards and the cluster DAG of a sharded add
     * @param replaced owners that their source ends as soon as the pin is written
     */
    record Claim(OwnerId owner, Pin content, List<Pin> parts, List<OwnerId> replaced) {
        /** Copies the lists. */
        public Claim {
            parts = List.copyOf(parts);
            replaced = List.copyOf(replaced);
        }
    }
}
