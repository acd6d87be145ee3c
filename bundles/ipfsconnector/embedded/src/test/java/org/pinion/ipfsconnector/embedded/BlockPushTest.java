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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipfsconnector.embedded.RealNodes.Node;
import org.pinion.ipfsconnector.embedded.ScriptedPushPeer.Wire;
import org.pinion.ipfsconnector.embedded.push.PushService;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;

/** Pushes between nodes on real sockets and real stores. */
@Timeout(120)
@ResourceLock(ParallelBlockPushTest.HASH_THREADS)
class BlockPushTest {

    private static final int FILE_BYTES = 7_000_000;

    @TempDir
    Path folder;

    private RealNodes nodes;
    private Node sender;
    private Node last;
    private List<Block> file;

    @BeforeEach
    void open() throws Exception {
        nodes = new RealNodes(folder);
        sender = nodes.node("sender", Map.of());
        last = nodes.node("last", Map.of());
        file = TestNode.file(1, FILE_BYTES, ImportOptions.DEFAULT);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private PushTicket ticket(Node holder) {
        return holder.ipfs().issueTicket(sender.ipfs().nodeId());
    }

    private List<PushStream> chain(PushTicket... tickets) {
        Map<PushTicket, PushStream> streams = sender.ipfs().open(List.of(tickets));
        assertThat(streams).containsOnlyKeys(tickets);
        return Arrays.stream(tickets).map(streams::get).toList();
    }

    private static void send(List<Block> blocks, List<PushStream> streams) throws InterruptedException {
        for (Block block : blocks) {
            for (PushStream stream : streams) {
                assertThat(stream.awaitCapacity(Duration.ofSeconds(30))).isTrue();
                stream.send(block);
            }
        }
    }

    private static void awaitStored(List<PushStream> streams) {
        streams.forEach(PushStream::end);
        streams.forEach(stream -> stream.end().join());
    }

    private static void assertHas(Node holder, List<Block> blocks) {
        for (Block block : blocks) {
            assertThat(Arrays.equals(holder.ipfs().get(block.cid()), block.data()))
                    .as("has %s", block)
                    .isTrue();
        }
    }

    private long sentBytes() {
        return sender.ipfs().bandwidth().get(PushService.PROTOCOL).outBytes();
    }

    @Test
    @Tag("slow")
    void everyHolderStoresLargeAndSmallBlocksThatTheSenderSendsOnce() throws Exception {
        List<Node> holders = List.of(nodes.node("first", Map.of()), nodes.node("second", Map.of()), last);
        List<Block> blocks = new ArrayList<>(file);
        blocks.addAll(3, TestNode.deepFile(2, 200_000));
        List<PushStream> streams = chain(holders.stream().map(this::ticket).toArray(PushTicket[]::new));

        send(blocks, streams);
        awaitStored(streams);

        for (Node holder : holders) {
            try (Cursor<RepoGc.Removed> garbage = holder.ipfs().collectGarbage()) {
                assertThat(garbage.next()).as("blocks are held for their pin").isNull();
            }
            assertHas(holder, blocks);
        }
        assertThat(sentBytes()).isBetween((long) FILE_BYTES, FILE_BYTES * 11L / 10);
    }

    @Test
    @Tag("slow")
    void holderBehindAFullOneGetsEverything() throws Exception {
        Node full = nodes.node("full", Map.of("storage.max", "2MB"));
        List<PushStream> streams = chain(ticket(full), ticket(last));

        send(file, streams);

        assertThatThrownBy(() -> streams.get(0).end().join())
                .cause()
                .hasMessageContaining("storage_max")
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE));
        awaitStored(streams.subList(1, 2));
        assertHas(last, file);
    }

    @Test
    @Tag("slow")
    void holdersAroundOneThatStopsGetEverything() throws Exception {
        Node first = nodes.node("first", Map.of());
        Node middle = nodes.node("middle", Map.of());
        List<PushStream> streams = chain(ticket(first), ticket(middle), ticket(last));

        send(file.subList(0, 20), streams);
        nodes.close(middle);
        send(file.subList(20, file.size()), streams);

        assertThatThrownBy(() -> streams.get(1).end().join()).hasCauseInstanceOf(ClusterException.class);
        awaitStored(List.of(streams.get(0), streams.get(2)));
        assertHas(first, file);
        assertHas(last, file);
    }

    @Test
    @Tag("slow")
    void holderBehindASilentOneGetsEverythingAlsoAfterTheEnd() throws Exception {
        Node first = nodes.node("first", Map.of());
        List<Block> blocks = file.subList(0, 12);
        try (ScriptedPushPeer silent = new ScriptedPushPeer()) {
            CompletableFuture<Wire> forwarding = silent.acceptAndConnectToNext();
            List<PushStream> streams = chain(ticket(first), silent.ticket(), ticket(last));
            forwarding.join().send(blocks.get(0));

            send(blocks, streams);
            awaitStored(List.of(streams.get(0), streams.get(2)));

            assertHas(first, blocks);
            assertHas(last, blocks);
            assertThat(streams.get(1).receivedBytes()).isZero();
            assertThat(streams.get(1).end()).isNotDone();
        }
    }

    @Test
    @Tag("slow")
    void forwarderBuffersLittleForASilentHolderOnceTheBudgetIsFull() throws Exception {
        Node first = nodes.node("first", Map.of());
        List<Block> blocks = file.subList(0, 15);
        List<Wire> forwarded = new ArrayList<>();
        try (ScriptedPushPeer silent = new ScriptedPushPeer()) {
            for (int i = 0; i < 2; i++) {
                CompletableFuture<Wire> forwarding = silent.acceptAsLast();
                List<PushStream> streams = chain(ticket(first), silent.ticket());
                forwarded.add(forwarding.join());
                if (i == 1) {
                    exhaustBudget();
                }
                // Each push uses a whole window, as those of different senders do.
                blocks.forEach(block -> streams.forEach(stream -> stream.send(block)));
                awaitStored(streams.subList(0, 1));
            }

            assertThatThrownBy(() -> forwarded.get(1).in().readAllBytes()).hasMessageContaining("reset");
            assertThat(forwarded.get(0).in().readAllBytes().length).isGreaterThan(15 << 18);
        }
    }

    @Test
    @Tag("slow")
    void pushesToOneHolderShareWhatTheyMayHaveInTransit() throws Exception {
        List<PushStream> streams = new ArrayList<>();
        try (ScriptedPushPeer silent = new ScriptedPushPeer()) {
            for (int i = 0; i < 12; i++) {
                CompletableFuture<Wire> accepted = silent.acceptAlone();
                streams.addAll(chain(silent.ticket()));
                accepted.join();
            }
            PushStream stream = streams.remove(0);

            assertThat(fill(stream)).isBetween(2L << 20, 5L << 19);

            streams.forEach(PushStream::abort);
            assertThat(fill(stream)).isBetween(4L << 20, 9L << 19);
        }
    }

    private void exhaustBudget() {
        MemoryBudget memory = nodes.executors.memory();
        Await.until(
                "the stream has its memory",
                Duration.ofSeconds(30),
                () -> memory.reservations(MemoryUse.PUSH) > 0 ? "" : "not yet",
                () -> "");
        memory.tryReserve(MemoryUse.PUSH, "others", 1).orElseThrow().resize(memory.totalBytes());
    }

    /** Sends until the window is full, and returns the backlog. */
    private long fill(PushStream stream) throws InterruptedException {
        while (stream.awaitCapacity(Duration.ZERO)) {
            assertThat(stream.send(file.get(0))).isTrue();
        }
        return stream.backlogBytes();
    }

    @Test
    void pushesFailWhenTheSendersNodeCloses() throws Exception {
        List<PushStream> streams = chain(ticket(nodes.node("first", Map.of())), ticket(last));
        send(file.subList(0, 20), streams);

        nodes.close(sender);

        send(file.subList(20, file.size()), streams);
        for (PushStream stream : streams) {
            assertThat(stream.end()).failsWithin(Duration.ofSeconds(10));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void forwardedBlockThatIsCorruptOrNotAnnouncedIsNotStored(boolean corrupt) throws Exception {
        Block foreign = TestNode.file(9, 100, ImportOptions.DEFAULT).get(0);
        List<Block> blocks = file.subList(0, 4);
        try (ScriptedPushPeer faulty = new ScriptedPushPeer()) {
            CompletableFuture<Wire> forwarding = faulty.acceptAndConnectToNext();
            List<PushStream> streams = chain(faulty.ticket(), ticket(last));
            forwarding.join().send(corrupt ? new Block(blocks.get(0).cid(), foreign.data()) : foreign);
            blocks.subList(1, 4).forEach(forwarding.join()::send);

            send(blocks, streams);
            awaitStored(streams.subList(1, 2));

            assertHas(last, blocks);
            assertThat(last.ipfs().contains(foreign.cid())).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void corruptBlockFromTheSenderFailsThePushAtEveryHolder() throws Exception {
        Node first = nodes.node("first", Map.of());
        Block corrupt = new Block(file.get(1).cid(), file.get(2).data());
        List<PushStream> streams = chain(ticket(first), ticket(last));

        send(List.of(file.get(0), corrupt), streams);

        for (PushStream stream : streams) {
            assertThatThrownBy(() -> stream.end().join()).hasMessageContaining("do not match");
        }
        assertThat(first.ipfs().contains(corrupt.cid())).isFalse();
        assertThat(last.ipfs().contains(corrupt.cid())).isFalse();
    }

    @Test
    void ticketWorksOnceAndOnlyForItsSender() throws Exception {
        try (ScriptedPushPeer peer = new ScriptedPushPeer()) {
            PushTicket own = last.ipfs().issueTicket(peer.id());
            PushTicket foreign = ticket(last);

            assertRefused(peer.dial(own), ScriptedPushPeer.TICKET, "guessed");
            assertRefused(peer.dial(own), ScriptedPushPeer.TICKET, foreign.secret());
            assertRefused(peer.dial(own), ScriptedPushPeer.FORWARD_KEY, own.secret());
            assertRefused(peer.dial(own), ScriptedPushPeer.BLOCK, "no ticket");

            Wire wire = peer.dial(own);
            wire.send(ScriptedPushPeer.TICKET, own.secret());
            wire.expect(ScriptedPushPeer.ACCEPTED);
            wire.send(ScriptedPushPeer.ROUTE, new byte[] {0});
            wire.send(file.get(0));
            wire.send(ScriptedPushPeer.END, "");
            assertThat(wire.expect(ScriptedPushPeer.STORED)).containsExactly(1);
            assertHas(last, file.subList(0, 1));

            assertRefused(peer.dial(own), ScriptedPushPeer.TICKET, own.secret());
            chain(foreign).get(0).abort();
        }
    }

    private static void assertRefused(Wire wire, int type, String secret) {
        wire.send(type, secret);
        assertThatThrownBy(() -> wire.in().read()).hasMessageContaining("reset");
    }

    @Test
    void malformedRouteIsAnsweredWithAFailure() throws Exception {
        try (ScriptedPushPeer peer = new ScriptedPushPeer()) {
            PushTicket own = last.ipfs().issueTicket(peer.id());
            Wire wire = peer.dial(own);
            wire.send(ScriptedPushPeer.TICKET, own.secret());
            wire.expect(ScriptedPushPeer.ACCEPTED);

            wire.send(ScriptedPushPeer.ROUTE, new byte[] {100, 1});

            assertThat(wire.expect(ScriptedPushPeer.FAILED)).asString().contains("ends inside a field");
        }
    }

    @Test
    @Tag("slow")
    void unreachableNodeIsLeftOutOfTheChain() throws Exception {
        Node gone = nodes.node("gone", Map.of());
        PushTicket stale = ticket(gone);
        PushTicket valid = ticket(last);
        nodes.close(gone);

        Map<PushTicket, PushStream> streams = sender.ipfs().open(List.of(stale, valid));

        assertThat(streams).containsOnlyKeys(valid);
        send(file, List.copyOf(streams.values()));
        awaitStored(List.copyOf(streams.values()));
        assertHas(last, file);
    }
}
