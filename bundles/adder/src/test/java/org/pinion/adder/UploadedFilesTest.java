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
package org.pinion.adder;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.common.upload.UploadParams;
import org.pinion.common.upload.UploadRecord;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.query.PeerQueries;
import org.pinion.toolkit.internal.BlockLeaseProtocol;

class UploadedFilesTest {
    private final TestCluster cluster = new TestCluster();
    private final List<UploadRecord> records = new ArrayList<>();
    private final AtomicLong metered = new AtomicLong();
    private final List<Long> pinnedSizes = new ArrayList<>();
    private DagRoot root;

    @BeforeEach
    void build() throws IOException {
        cluster.store(cluster.other);
        root = FileImporter.addFile(
                new ByteArrayInputStream(Source.content("file", 600_000)),
                ImportOptions.DEFAULT,
                (block, bytes) -> records.add(UploadRecord.of(block)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Cid add(List<UploadRecord> sent) throws IOException {
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        for (UploadRecord record : sent) {
            part.writeBytes(record.header());
            part.writeBytes(
                    record.block() == null ? new byte[0] : record.block().data());
        }
        Params params = new Params();
        params.format = UploadParams.INCREMENTAL;
        AddTarget target = stub(
                AddTarget.class,
                Map.of(
                        "receive",
                        call -> metered.addAndGet((int) call[0]),
                        "pin",
                        call -> pinnedSizes.add((long) call[1])));
        return cluster.adder.addingTo(target).add(new Source().file("f", part.toByteArray()), params.get(), line -> {});
    }

    private void assertRefused(List<UploadRecord> sent, String reason) {
        assertThatThrownBy(() -> add(sent)).hasMessageContaining(reason);
        assertThat(pinnedSizes).isEmpty();
    }

    /** Both peers answer lookups as if they had the whole file, but cannot keep it if {@code loses}. */
    private void holdersHaveTheFile(boolean loses) {
        cluster.services.put(PeerQueries.class, stub(PeerQueries.class, Map.of("call", call -> {
            if (call[1].equals(BlockLeaseProtocol.END.name())) {
                return loses ? failedFuture(new IllegalStateException("restarted")) : completedFuture(Map.of());
            }
            List<BlockLeaseProtocol.Stored> found = ((List<?>) ((Map<?, ?>) call[2]).get("blocks"))
                    .stream()
                            .flatMap(cid -> records.stream()
                                    .filter(record -> record.cid().toString().equals(cid.toString())))
                            .map(record -> new BlockLeaseProtocol.Stored(
                                    (int) record.bytes(), record.block().data(), 0))
                            .toList();
            return completedFuture(Documents.toMap(new BlockLeaseProtocol.Retained(1, found)));
        })));
    }

    @Test
    void aReferenceCountsTowardsTheQuotaAndTheSizeLikeItsData() throws IOException {
        holdersHaveTheFile(false);

        assertThat(add(List.of(UploadRecord.reference(root.cid(), root.cumulativeBytes()))))
                .isEqualTo(root.cid());

        assertThat(metered).hasValue(root.cumulativeBytes());
        assertThat(pinnedSizes).containsExactly(root.cumulativeBytes());
        assertThat(cluster.store(cluster.other).blocks).isEmpty();
    }

    @Test
    void aLeafThatTheFileHasSentCanBeRepeatedAndTravelsOnce() throws IOException {
        Set<Cid> sent = new HashSet<>();
        List<UploadRecord> sparse = new ArrayList<>();
        DagRoot holes = FileImporter.addFile(
                new ByteArrayInputStream(new byte[4 << 20]),
                ImportOptions.DEFAULT,
                (block, bytes) -> sparse.add(
                        sent.add(block.cid()) ? UploadRecord.of(block) : UploadRecord.reference(block.cid(), bytes)));

        assertThat(add(sparse)).isEqualTo(holes.cid());

        assertThat(cluster.store(cluster.other).blocks).hasSize(2);
    }

    @Test
    void aReferenceWithAWrongSizeIsRefused() {
        holdersHaveTheFile(false);
        assertRefused(List.of(UploadRecord.reference(root.cid(), 1)), "has a size of " + root.cumulativeBytes());
    }

    @Test
    void nothingIsPinnedIfNoHolderCanKeepWhatItHasReported() {
        holdersHaveTheFile(true);
        assertRefused(records, "restarted");
    }

    @Test
    void anIncompleteDagIsRefused() {
        assertRefused(records.subList(1, 4), "does not precede it");
        assertRefused(records.subList(0, 3), "3 roots");
        assertRefused(List.of(), "0 roots");
    }

    @Test
    void aBlockThatDoesNotMatchItsHashIsRefused() {
        assertRefused(List.of(UploadRecord.of(new Block(root.cid(), new byte[1]))), "does not match");
    }
}
