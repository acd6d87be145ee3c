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
package org.pinion.api.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.api.content.ReadingCluster.fake;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.pinion.adder.ClusterAdder;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.content.AddedContent;
import org.pinion.spi.content.ContentUpload;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** The contract with which other APIs add, on the real adder of a peer whose blocks and pins are in memory. */
@Timeout(60)
class ContentWriterTest {
    private static final Caller OPERATOR = Caller.operator("", "");

    private final byte[] content = ReadingCluster.random(600_000);
    private final PeerId self =
            PeerId.parse(Cid.v0(Multihash.sha256(new byte[0])).toString());
    private final Executors executors = Executors.onClassPath();
    private final TestServices services = new TestServices();
    private final Map<Cid, byte[]> blocks = new ConcurrentHashMap<>();
    private final List<Pin> pins = new CopyOnWriteArrayList<>();
    private final CompletableFuture<StorageStatus> copies = new CompletableFuture<>();
    private final ContentWriterService writer = new ContentWriterService(services.context(), executors);
    private final ClusterAdder adder = new ClusterAdder(services.context(), ReadingCluster.secrets(self), executors);
    private int uploadReservations;

    @BeforeEach
    void start() {
        services.put(Adder.class, adder);
        services.put(TargetedAdder.class, adder);
        MemberState member = new MemberState(self, "A", MemberState.Role.MEMBER, true, true, "");
        MembershipSnapshot snapshot = fake(MembershipSnapshot.class, (method, arguments) -> member);
        services.put(Members.class, fake(Members.class, (method, arguments) -> snapshot));
        services.put(
                IpfsBlocks.class,
                fake(
                        IpfsBlocks.class,
                        (method, arguments) -> CompletableFuture.runAsync(() -> store((Cursor<?>) arguments[0]))));
        services.put(Pinset.class, fake(Pinset.class, (method, arguments) -> {
            uploadReservations = executors.memory().reservations(MemoryUse.UPLOAD);
            if (method.equals("allocateBlocks")) {
                return CompletableFuture.completedFuture(List.of(self));
            }
            pins.add((Pin) arguments[0]);
            return CompletableFuture.completedFuture(arguments[0]);
        }));
        StorageWatch watch = fake(StorageWatch.class, (method, arguments) -> copies);
        services.put(PinStorage.class, fake(PinStorage.class, (method, arguments) -> watch));
    }

    private void store(Cursor<?> source) {
        try (source) {
            while (source.next() instanceof Block block) {
                blocks.put(block.cid(), block.data());
            }
        }
    }

    @AfterEach
    void stop() throws NoSuchMethodException {
        writer.close();
        ReflectionSupport.invokeMethod(ClusterAdder.class.getDeclaredMethod("close"), adder);
    }

    private ContentUpload.Builder file() {
        return ContentUpload.file(new ByteArrayInputStream(content));
    }

    private CompletableFuture<AddedContent> add(ContentUpload.Builder upload) throws IOException {
        return writer.add(OPERATOR, upload.build()).toCompletableFuture();
    }

    @Test
    void anAddHoldsMemoryWhileItReadsAndSucceedsOnlyOnceItIsStored() throws Exception {
        CompletableFuture<AddedContent> result = add(file().name("a").pin(options -> options.replication(2, 3)));

        assertThat(result).isNotDone();
        assertThat(uploadReservations).isOne();
        assertThat(executors.memory().reservations(MemoryUse.UPLOAD)).isZero();
        copies.complete(new StorageStatus(2, 2, List.of(), List.of()));
        assertThat(new UnixFsReader(blocks::get).open(result.get().cid())).hasBinaryContent(content);
        assertThat(pins)
                .extracting(Pin::options)
                .containsExactly(
                        PinOptions.builder().name("a").replication(2, 3).build());
    }

    @Test
    void aFailedCopyFailsTheAdd() {
        copies.complete(new StorageStatus(
                1, 2, List.of(new StorageStatus.MissingCopy(self, "B", "disk full", true)), List.of()));

        assertThatThrownBy(() -> add(file()).get()).hasMessageContaining("B (disk full)");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 262_144, 600_000})
    void aChecksumThatFailsAtTheEndPinsNothing(int bytes) {
        ClusterException mismatch = new ClusterException(ErrorCode.BAD_REQUEST, "wrong checksum");
        InputStream body = new SequenceInputStream(new ByteArrayInputStream(content, 0, bytes), new InputStream() {
            @Override
            public int read() {
                throw mismatch;
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                throw mismatch;
            }
        });

        assertThatThrownBy(() -> add(ContentUpload.file(body)).get()).isSameAs(mismatch);
        assertThat(pins).isEmpty();
        assertThat(executors.memory().reservations(MemoryUse.UPLOAD)).isZero();
    }

    @Test
    void anAddWithoutAPinNamesItsHolders() throws Exception {
        assertThat(add(file().withoutPin()).get().holders()).containsExactly(self);
        assertThat(pins).isEmpty();
    }

    @Test
    void aDirectoryHasOneRoot() throws Exception {
        Queue<AddSource.Entry> entries = new ArrayDeque<>();
        for (String path : List.of("a", "b/c")) {
            entries.add(new AddSource.Entry(
                    path, AddSource.Kind.FILE, new ByteArrayInputStream(content), Optional.empty()));
        }
        Cid root = add(ContentUpload.directory(entries::poll).withoutWaiting())
                .get()
                .cid();

        UnixFsReader files = new UnixFsReader(blocks::get);
        assertThat(files.open(files.resolve(root, "b/c"))).hasBinaryContent(content);
        assertThat(pins).extracting(Pin::cid).containsExactly(root);
    }

    @Test
    void anonymousCallersAndContradictoryOptionsAreRefused() {
        assertThatThrownBy(() -> writer.add(Caller.ANONYMOUS, file().build()))
                .hasMessageContaining("needs a credential");
        assertThatThrownBy(file().replace()::build).hasMessageContaining("needs a name");
        assertThatThrownBy(file().keep(2)::build).hasMessageContaining("need replace");
    }
}
