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

import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.EmptyDirectory;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;

/**
 * Verifies and repairs single blocks for the scrub. Damage that it reads is also recorded for the {@link DamageJobs},
 * so a damaged pin stops counting as pinned and its blocks are fetched by bitswap. Thread-safe.
 */
public final class RepoScrub implements IpfsScrub {
    private final NodeRepo repo;

    public RepoScrub(NodeRepo repo) {
        this.repo = repo;
    }

    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        Integer depth = repo.pins().depth(pin.cid());
        return depth == null ? OptionalInt.empty() : OptionalInt.of(depth);
    }

    @Override
    public StoredBlock readStored(Cid block) {
        Blockstore blocks = repo.blocks();
        byte[] data = blocks.verify(block.multihash());
        if (data == null && (blocks.recordedEntry(block.multihash()) != null || isMarkedDamaged(block))) {
            return StoredBlock.CORRUPT;
        }
        if (data == null && EmptyDirectory.is(block)) {
            data = blocks.get(block);
        }
        return data == null ? StoredBlock.MISSING : StoredBlock.intact(data);
    }

    private boolean isMarkedDamaged(Cid block) {
        return repo.damage().hasBlock(block.multihash());
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy) {
        if (goodCopy != null) {
            repo.blocks().put(List.of(new Block(block, goodCopy)), null);
            repo.blocks().sync();
        }
        StoredBlock stored = readStored(block);
        if (stored.data() != null) {
            return;
        }
        if (stored.isMissing()) {
            // Reading cannot mark a block that has no entry, but a walk of its pin does.
            repo.health().isDamaged(root, true);
        }
        throw new ClusterException(
                ErrorCode.NOT_FOUND,
                goodCopy == null
                        ? "no reachable peer has an intact copy; start a peer that has the content, or add it again"
                        : "it is damaged again after it was rewritten; check this disk");
    }
}
