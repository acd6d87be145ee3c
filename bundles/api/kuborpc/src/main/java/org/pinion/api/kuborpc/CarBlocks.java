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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Blocks that are read on their way into a CAR: first those of the path, then those that the scope asks for. One thread. */
final class CarBlocks implements BlockSource {
    /** The length of a section and only the first of its bytes. */
    private static final byte[] TRUNCATED_SECTION = {0x7f, 0x01};

    private final BlockSource source;
    private final List<Cid> path = new ArrayList<>();
    private final Seen seen = new Seen();
    private boolean recording;
    private boolean dups;
    private @Nullable CarWriter car;

    CarBlocks(BlockSource source) {
        this.source = source;
    }

    /** Remembers what is read from now on. */
    void record() {
        recording = true;
    }

    @Override
    public byte[] get(Cid cid) throws IOException {
        byte[] data = source.get(cid);
        CarWriter out = car;
        if (out != null) {
            write(out, cid, data);
        } else if (recording) {
            path.add(cid);
        }
        return data;
    }

    /** Without duplicates a block is written once whatever its CIDs are, as in Kubo's gateway. */
    private void write(CarWriter out, Cid cid, byte[] data) throws IOException {
        if (cid.multihash().code() != Multihash.IDENTITY && (dups || seen.add(Cid.v1(Cid.RAW, cid.multihash())))) {
            out.write(new Block(cid, data));
        }
    }

    /** Writes the archive; see {@link #markTruncated} for a failure. */
    void write(OutputStream to, Cid end, Format format) throws IOException {
        dups = format.dups();
        recording = false;
        try {
            blocks(new CarWriter(to, List.of(end)), end, format);
        } catch (IOException | RuntimeException failure) {
            markTruncated(to, failure);
            throw failure;
        }
        to.flush();
    }

    /** Ends a failed archive inside a section, because a CAR that stops between two sections looks complete. */
    static void markTruncated(OutputStream to, Exception failure) {
        try {
            to.write(TRUNCATED_SECTION);
        } catch (IOException | RuntimeException gone) {
            failure.addSuppressed(gone);
        }
    }

    private void blocks(CarWriter out, Cid end, Format format) throws IOException {
        for (Cid cid : path) {
            write(out, cid, source.get(cid));
        }
        switch (format.scope()) {
            case "block" -> write(out, end, source.get(end));
            case "entity" -> {
                car = out;
                entity(end, format);
            }
            default -> new DagWalk(source, new Seen(), dups).run(end, (cid, data) -> write(out, cid, data));
        }
    }

    private void entity(Cid end, Format format) throws IOException {
        if (end.codec() != Cid.DAG_PB) {
            get(end);
            return;
        }
        UnixFsStat stat = new UnixFsReader(source).stat(end);
        if (stat.type() == UnixFsType.HAMT_SHARD) {
            new EntityWalk(this, dups).shards(end);
        } else if (stat.type() == UnixFsType.DIRECTORY || stat.type() == UnixFsType.SYMLINK) {
            get(end);
        } else {
            long size = stat.fileBytes();
            long from = Math.max(0, format.from() < 0 ? size + format.from() : format.from());
            long to = Math.min(size - 1, format.to() < 0 ? size - 1 + format.to() : format.to());
            new EntityWalk(this, dups).file(end, from, to + 1);
        }
    }
}
