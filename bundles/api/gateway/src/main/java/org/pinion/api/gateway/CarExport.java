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
package org.pinion.api.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Writes a CAR response: first the blocks that prove the path, then those that the scope selects. For one thread. */
final class CarExport {
    private final BlockSource source;
    private final List<Cid> pathBlocks = new ArrayList<>();
    private final Supplier<Predicate<Cid>> firstVisits;
    private final Predicate<Cid> isUnwritten;

    /** {@code firstVisits} makes filters that accept each CID once. */
    CarExport(BlockSource source, Supplier<Predicate<Cid>> firstVisits) {
        this.firstVisits = firstVisits;
        this.isUnwritten = firstVisits.get();
        this.source = source;
    }

    /** Reads a block for resolving the path, and remembers it for the archive. */
    byte[] readPathBlock(Cid cid) throws IOException {
        byte[] data = source.get(cid);
        pathBlocks.add(cid);
        return data;
    }

    /**
     * Begins the archive. After a failure it ends in a way that CAR readers reject.
     *
     * @param filter wraps the source of the archive's blocks, and may refuse them
     */
    StepwiseTask open(OutputStream out, Cid end, ResponseFormat format, UnaryOperator<BlockSource> filter)
            throws IOException {
        CarWriter car = new CarWriter(out, List.of(end));
        BlockSource exporting = filter.apply(cid -> export(cid, car, format.dups()));
        return StepwiseTask.sequence(pathBlocks.stream()
                        .<StepwiseTask.Factory>map(cid -> () -> block(exporting, cid))
                        .iterator())
                .andThen(() -> scope(exporting, end, format))
                .onFailure(car::abort);
    }

    /** Without duplicates a block is written once whatever its CIDs are, as in Kubo's gateway. */
    private byte[] export(Cid cid, CarWriter car, boolean dups) throws IOException {
        byte[] data = source.get(cid);
        if (cid.multihash().code() != Multihash.IDENTITY
                && (dups || isUnwritten.test(Cid.v1(Cid.RAW, cid.multihash())))) {
            car.write(new Block(cid, data));
        }
        return data;
    }

    private static StepwiseTask block(BlockSource exporting, Cid cid) {
        return StepwiseTask.of(() -> exporting.get(cid));
    }

    /** Reads the blocks that the scope selects, from a source that writes each of them to the archive. */
    private StepwiseTask scope(BlockSource exporting, Cid end, ResponseFormat format) throws IOException {
        return switch (format.scope()) {
            case "block" -> block(exporting, end);
            case "entity" -> entity(exporting, end, format);
            default -> new DagWalker(exporting, visits(format)).walkStepwise(end, (cid, data) -> {});
        };
    }

    private Predicate<Cid> visits(ResponseFormat format) {
        return format.dups() ? cid -> true : firstVisits.get();
    }

    private StepwiseTask entity(BlockSource exporting, Cid end, ResponseFormat format) throws IOException {
        if (end.codec() != Cid.DAG_PB) {
            return block(exporting, end);
        }
        UnixFsStat stat = new UnixFsReader(source).stat(end);
        if (stat.type() == UnixFsType.HAMT_SHARD) {
            return new EntityWalk(exporting, visits(format)).shards(end);
        }
        if (stat.type() == UnixFsType.DIRECTORY || stat.type() == UnixFsType.SYMLINK) {
            return block(exporting, end);
        }
        long size = stat.fileBytes();
        long from = Math.max(0, format.from() < 0 ? size + format.from() : format.from());
        long to = Math.min(size - 1, format.to() < 0 ? size - 1 + format.to() : format.to());
        return new EntityWalk(exporting, visits(format)).file(end, from, to + 1);
    }
}
