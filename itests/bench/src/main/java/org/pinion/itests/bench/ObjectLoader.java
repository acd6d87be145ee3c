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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.pinion.buckets.ObjectPreload;
import org.pinion.consensus.common.RecordJournal;
import org.pinion.consensus.crdt.records.RecordPreload;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.pintracker.common.TrackerPreload;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.toolkit.table.internal.ChangeLogs;

/**
 * Gives new peers a bucket of {@link NumberedFiles}. Every peer holds every object, so their stores are alike: one is written, in the order of
 * the hashes, and then copied.
 */
final class ObjectLoader {
    static final String BUCKET = "objects";

    private static final int BATCH = 5000;
    private static final int OBJECTS_PER_REPORT = 100_000;

    private ObjectLoader() {}

    static String key(int index) {
        return String.format(Locale.ROOT, "photos/%09d.jpg", index);
    }

    /** Returns the number of the file at each key. */
    static int[] load(List<TestPeer> peers, int count) throws IOException {
        int[] blocks = NumberedFiles.blocksByHash(0, count);
        int[] files = IntStream.of(blocks)
                .filter(index -> index % 2 == 0)
                .map(index -> index / 2)
                .toArray();
        TestPeer first = peers.get(0);
        try (OpenDatastore store = PeerStore.openStore(first)) {
            Blockstore stored = PeerStore.blocks(store);
            for (int from = 0; from < blocks.length; from += BATCH) {
                stored.put(
                        Arrays.stream(blocks, from, Math.min(blocks.length, from + BATCH))
                                .mapToObj(NumberedFiles::block)
                                .toList(),
                        null);
            }
            writeObjects(peers, stored, files);
            stored.sync();
        }
        // Opening the store moves its write-ahead log into tables, which the copies then need not do.
        PeerStore.openStore(first).close();
        for (TestPeer peer : peers.subList(1, peers.size())) {
            Path target = Files.createDirectories(PeerStore.dataFolder(peer));
            ForeignProcess.run(
                    peer.folder(),
                    Map.of(),
                    List.of("cp", "-a", PeerStore.dataFolder(first) + "/.", target.toString()));
            try (OpenDatastore store = PeerStore.openStore(peer)) {
                store.write(TrackerPreload.assignment(PeerId.parse(peer.id())), Datastore.Durability.SYNC);
            }
        }
        return files;
    }

    private static void writeObjects(List<TestPeer> peers, Blockstore blocks, int[] files) throws IOException {
        List<PeerId> ids = peers.stream().map(peer -> PeerId.parse(peer.id())).toList();
        PinPreload pins = new PinPreload(peers.get(0), blocks);
        RecordPreload records = new RecordPreload(blocks.datastore(), ids.get(0));
        ObjectPreload objects = new ObjectPreload(BUCKET, PinionStore.USER);
        records.write(List.of(objects.create()));
        for (int from = 0; from < files.length; from += BATCH) {
            List<PinPreload.FilePin> pinned = new ArrayList<>();
            List<RecordCommit> commits = new ArrayList<>();
            for (int index = from; index < Math.min(files.length, from + BATCH); index++) {
                int file = files[index];
                ObjectPreload.Written written =
                        objects.add(key(index), NumberedFiles.root(file).cid(), NumberedFiles.LEAF_BYTES);
                pinned.add(new PinPreload.FilePin(file, written.pin().withAllocations(ids)));
                commits.add(written.commit());
            }
            pins.write(pinned);
            records.write(commits);
            if ((from + BATCH) % OBJECTS_PER_REPORT == 0) {
                System.err.printf(
                        Locale.ROOT,
                        "stored %d objects after %.0f CPU s%n",
                        from + BATCH,
                        ProcessUse.clientCpuSeconds());
            }
        }
        records.shareWith(ids);
        ObjectPreload.markSwept(
                pins.parts(),
                new ChangeLogs.Place(
                        pins.parts().of(PinChanges.class).get().end(),
                        new RecordJournal(blocks.datastore()).nextChange()));
    }
}
