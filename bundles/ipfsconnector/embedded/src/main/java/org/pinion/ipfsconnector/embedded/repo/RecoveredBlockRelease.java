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
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.toolkit.text.ReportTexts;

/** One pass over the {@link RecoveredBlocks} that hands them over to garbage collection. For one thread; blocks on the disk. */
public final class RecoveredBlockRelease {
    private static final int PAGE = 512;

    private final NodeRepo repo;
    private final RecoveredBlocks recovered;

    RecoveredBlockRelease(NodeRepo repo, RecoveredBlocks recovered) {
        this.repo = repo;
        this.recovered = recovered;
    }

    /** Releases all blocks and the bytes that are set aside, as an operator has asked, and returns the report. */
    public static String releaseAll(NodeRepo repo) {
        if (!(repo.datastore() instanceof RecoveredBlocks.Source source)) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED, "this peer's datastore recovers no blocks; that needs RocksDB or MVStore");
        }

        RecoveredBlocks recovered = source.recovered();
        long blocks = new RecoveredBlockRelease(repo, recovered).release(hash -> true);
        long bytes = recovered.discardSetAside();
        return "Released " + ReportTexts.count(blocks, "block")
                + (bytes == 0 ? "" : " and " + ReportTexts.size(bytes) + " of unidentified data")
                + ". \"ipfs gc\" removes what no pin needs."
                + (recovered.count() == 0
                        ? ""
                        : "\nStill kept: " + ReportTexts.count(recovered.count(), "block")
                                + ", on a failed disk or found meanwhile.");
    }

    /** Releases the blocks that a pin protects again. */
    void releasePinned() {
        release(hash ->
                repo.pins().index().findPin(Cid.v1(Cid.RAW, hash), root -> true).isPresent());
    }

    private long release(Predicate<Multihash> condition) {
        long released = 0;
        for (List<byte[]> keys = recovered.page(new byte[0], PAGE);
                !keys.isEmpty();
                keys = recovered.page(KeySearch.successor(keys.get(keys.size() - 1)), PAGE)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the release of recovered blocks was stopped; run it again");
            }

            List<byte[]> chosen = keys.stream()
                    .map(Multihash::ofBytes)
                    .filter(hash -> condition.test(hash) && adopt(hash))
                    .map(Multihash::bytes)
                    .toList();
            if (!chosen.isEmpty()) {
                recovered.release(chosen);
                repo.blocks().garbage().mayHaveGrown();
                released += chosen.size();
            }
        }
        return released;
    }

    /** A block without an entry would be neither found nor collected. One on a failed disk gets it when that returns. */
    private boolean adopt(Multihash hash) {
        return repo.blocks().recordedEntry(hash) != null
                || !repo.damage().disks().hasLost(hash)
                || !repo.damage().disks().hasFailedDisk();
    }
}
