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
package org.pinion.consensus.crdt;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaStorage;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.SetView;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** A replica in memory. */
public final class TestReplica {
    public static final Cid SHARED = Cid.parse("QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn");

    public final MemoryStore store = new MemoryStore();
    public final TestServices services = new TestServices();
    public final PinStateComponent pins = new PinStateComponent(services.context(), new ManualExecutors());
    public final ProtobufPinCodec codec = new ProtobufPinCodec();
    public final List<PinChange> changes = new ArrayList<>();
    public Replica replica;

    public TestReplica() {
        services.put(Datastore.class, store);
        reopen();
    }

    public void reopen() {
        replica = new Replica(new ReplicaStorage(store, pins, pins, codec));
    }

    /** What a caller does: null values remove. */
    public List<Cid> commit(Map<String, byte[]> values) {
        List<PinOperation> group = new ArrayList<>();
        values.forEach((key, value) -> group.add(new PinOperation(SetKey.of(key), value, new CompletableFuture<>())));
        Replica.Written written = replica.commit(group);
        changes.addAll(written.changes());
        return written.nodes();
    }

    public PinVersions versions() {
        return replica.versions(SHARED);
    }

    /** The names of the shared pin's versions. */
    public List<String> names() {
        return versions().all().stream().map(pin -> pin.options().name()).toList();
    }

    /** A write of the shared pin that depends on its current versions. */
    public PinOperation operation(Intent intent, String name) {
        Pin pin = Pin.of(SHARED, PinOptions.builder().name(name).build());
        return PinOperation.of(new PinWrite(versions(), pin, intent), codec);
    }

    public List<Cid> write(Intent intent, String name) {
        return replica.commit(List.of(operation(intent, name))).nodes();
    }

    /** Merges all nodes of another replica, newest first. */
    public void hear(TestReplica other) {
        hear(other.replica.heads().cids(), other::block, new Random(1));
    }

    public static PinOperation put(Pin pin) {
        return new PinOperation(SetKey.of(pin.cid()), new ProtobufPinCodec().encode(pin), new CompletableFuture<>());
    }

    public static PinOperation remove(Pin pin) {
        return new PinOperation(SetKey.of(pin.cid()), null, new CompletableFuture<>());
    }

    /** Hears of heads and walks down, asking {@code source} in a random order. */
    public void hear(List<Cid> heads, Function<Cid, byte[]> source, Random random) {
        Deque<Cid> wanted = new ArrayDeque<>();
        for (Cid head : heads) {
            if (!replica.has(head.multihash()) && !replica.isWanted(head.multihash())) {
                wanted.addAll(merge(head, source, true));
            }
        }
        while (!wanted.isEmpty()) {
            Cid next = random.nextBoolean() ? wanted.pollFirst() : wanted.pollLast();
            wanted.addAll(merge(next, source, false));
        }
    }

    public List<Cid> merge(Cid node, Function<Cid, byte[]> source, boolean announced) {
        DagNode read = DagNode.parse(node.multihash(), source.apply(node));
        Replica.Merged merged = replica.merge(read, announced);
        changes.addAll(merged.changes());
        return merged.wanted();
    }

    public byte[] block(Cid cid) {
        return store.get(Space.DAG, cid.multihash().bytes());
    }

    /** The values of all keys. */
    public TreeMap<String, String> values() {
        TreeMap<String, String> values = new TreeMap<>();
        StoredSet set = new StoredSet(store);
        store.rows(Space.ELEMENTS).forEach((row, value) -> {
            if (row[0] == 'k') {
                values.put(
                        text(row),
                        new String(
                                set.value(key(row), CrdtRows.WINNERS.values().decode(value)),
                                StandardCharsets.ISO_8859_1));
            }
        });
        return values;
    }

    /** The pins as they are listed. */
    public List<Pin> pinList() {
        List<Pin> list = new ArrayList<>();
        try (Cursor<Pin> cursor = pins.list(null)) {
            for (Pin pin = cursor.next(); pin != null; pin = cursor.next()) {
                list.add(pin);
            }
        }
        return list;
    }

    /** Everything, under the keys of the reference's datastore. */
    public TreeMap<String, String> asReferenceKeys() {
        TreeMap<String, String> all = new TreeMap<>();
        all.put("/c/crdt_version", "02");
        store.rows(Space.DAG).forEach((mh, block) -> {
            all.put("/c/b/" + Multibase.base32Upper(mh), "");
            all.put("/c/b/blocks/" + Multibase.base32Upper(mh), hex(block));
        });
        store.rows(Space.META).forEach((row, value) -> {
            if (startsWith(row, CrdtRows.HEADS.prefix())) {
                all.put(
                        "/c/h/"
                                + Multibase.base32Upper(
                                        CrdtRows.HEADS.keyOf(row).bytes()),
                        hex(value));
            }
        });
        StoredSet set = new StoredSet(store);
        store.rows(Space.ELEMENTS).forEach((row, value) -> {
            String key = text(row);
            switch (row[0]) {
                case 's' -> all.put("/c/s/s" + key + "/" + Multibase.base32Upper(block(row)), "");
                case 't' -> {
                    // an element that is taken back is not kept here
                    all.put("/c/s/s" + key + "/" + Multibase.base32Upper(block(row)), "");
                    all.put("/c/s/t" + key + "/" + Multibase.base32Upper(block(row)), "");
                }
                default -> {
                    SetView.Winner winner = CrdtRows.WINNERS.values().decode(value);
                    all.put("/c/s/k" + key + "/v", hex(set.value(SetKey.of(key), winner)));
                    all.put("/c/s/k" + key + "/p", hex(Varint.encode(winner.priority() + 1)));
                }
            }
        });
        return all;
    }

    private static SetKey key(byte[] row) {
        return SetKey.of(text(row));
    }

    private static String text(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row, 1, row.length - 1);
        int form = in.get();
        byte[] body = new byte[(int) Varint.read(in)];
        in.get(body);
        return form == 1 ? "/" + Cid.ofBytes(body).base32Upper() : new String(body, StandardCharsets.UTF_8);
    }

    private static byte[] block(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row, 2, row.length - 2);
        int keyBytes = (int) Varint.read(in);
        in.position(in.position() + keyBytes);
        byte[] block = new byte[in.remaining()];
        in.get(block);
        return Multihash.ofBytes(block).bytes();
    }

    public static boolean startsWith(byte[] row, byte[] prefix) {
        return row.length >= prefix.length && Arrays.equals(row, 0, prefix.length, prefix, 0, prefix.length);
    }

    static String hex(byte[] bytes) {
        return java.util.HexFormat.of().formatHex(bytes);
    }
}
