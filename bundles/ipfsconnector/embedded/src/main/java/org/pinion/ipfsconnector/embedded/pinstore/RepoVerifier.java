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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodeIntegrity;

/** Verifies the blocks and pins of a running or a stopped node; see {@link NodeIntegrity}. Thread-safe. */
public final class RepoVerifier {
    private static final int MAX_REMEMBERED = 100_000;

    private final Blockstore blocks;
    private final PinHealth health;

    public RepoVerifier(Blockstore blocks, PinHealth health) {
        this.blocks = blocks;
        this.health = health;
    }

    public void verifyBlocks(NodeIntegrity.Report report) throws IOException {
        // a block may be repaired before its pins are found, and a dry run records nothing
        Set<Multihash> damaged = new HashSet<>();
        try (Cursor<Cid> all = blocks.list()) {
            for (Cid cid = all.next(); cid != null; cid = all.next()) {
                Multihash hash = cid.multihash();
                // a block without an entry has been collected meanwhile
                boolean intact = blocks.verify(hash) != null || blocks.recordedEntry(hash) == null;
                if (!intact && damaged.size() < MAX_REMEMBERED) {
                    damaged.add(hash);
                }
                report.block(cid, intact);
            }
        }
        scanPins(scan(report).reporting(damaged).readingAll(damaged.size() == MAX_REMEMBERED), report);
    }

    public void verifyPins(NodeIntegrity.Report report) throws IOException {
        scanPins(scan(report).readingAll(true), report);
    }

    private PinScan scan(NodeIntegrity.Report report) {
        return new PinScan(blocks, cid -> report.progress());
    }

    private void scanPins(PinScan scan, NodeIntegrity.Report report) throws IOException {
        boolean readable;
        List<String> unchecked = new ArrayList<>(1);
        try {
            readable = health.scanAll(scan, (root, result) -> {
                if (result.codecFault() != null && result.damaged().isEmpty()) {
                    // it is neither known to be complete nor known to be damaged
                    if (unchecked.isEmpty()) {
                        unchecked.add("pin " + root.cid() + ", because " + result.codecFault());
                    }
                    return;
                }
                try {
                    report.pin(root.cid(), result.damaged());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        blocks.damage().persist();
        if (!readable) {
            throw new ClusterException(
                    ErrorCode.STORAGE, PinHealth.UNREADABLE_PINS + ", so some pins were not checked");
        }
        if (!unchecked.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "some pins were not checked, such as " + unchecked.get(0)
                            + "; check them on a running peer that has a bundle with that codec");
        }
    }
}
