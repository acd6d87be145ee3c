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
package org.pinion.ipfsconnector.embedded.repo;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.pinstore.RepoVerifier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.ipfsnode.NodeIntegrity;
import org.pinion.spi.ipfsnode.OfflineBlockCheck;

/** Verifies the blocks and pins of a stopped node, for {@code state verify --blocks}. */
public final class StoppedNodeCheck implements OfflineBlockCheck {
    /** For {@code ServiceLoader}. */
    public StoppedNodeCheck() {}

    @Override
    public void check(Datastore store, boolean markForRepair, Consumer<String> findings) {
        Datastore datastore = markForRepair ? store : new DryRun(store);
        // times matter only to the problems and holds of a running node
        InstantSource clock = InstantSource.fixed(Instant.EPOCH);
        DamageRegistry damage = new DamageRegistry(datastore, clock, DamageRegistry.Listener.NONE);
        Blockstore blocks =
                new Blockstore(datastore, new StorageLimit(Long.MAX_VALUE, clock), damage, () -> 0, cid -> {});
        Lines lines = new Lines(findings);
        try {
            new RepoVerifier(blocks, new PinHealth(blocks, new PinStore(datastore), clock)).verifyBlocks(lines);
        } catch (IOException | ClusterException e) {
            findings.accept(String.valueOf(e.getMessage()));
        }
        if (lines.blocks + lines.pins > 0) {
            findings.accept(lines.blocks + " blocks are corrupt and " + lines.pins + " pins are incomplete; "
                    + (markForRepair
                            ? "they are marked for repair: start the peer"
                            : "run this command without --dry-run to mark them for repair, then start the peer")
                    + ", which fetches the blocks from other holders. If no other node has the content, add it again."
                    + " Do not unpin it, which deletes the good copies too");
        }
    }

    private static final class Lines implements NodeIntegrity.Report {
        private final Consumer<String> findings;
        private long blocks;
        private long pins;

        Lines(Consumer<String> findings) {
            this.findings = findings;
        }

        @Override
        public void progress() {}

        @Override
        public void block(Cid cid, boolean intact) {
            if (!intact) {
                blocks++;
                findings.accept("block " + cid + " is corrupt");
            }
        }

        @Override
        public void pin(Cid root, List<Cid> damaged) {
            if (!damaged.isEmpty()) {
                pins++;
                findings.accept("pin " + root + " is incomplete; corrupt or missing: "
                        + damaged.stream().map(Cid::toString).collect(Collectors.joining(" ")));
            }
        }
    }

    /** Discards every write. */
    private static final class DryRun extends ForwardingDatastore {
        DryRun(Datastore store) {
            super(store);
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {}

        @Override
        public void sync() {}
    }
}
