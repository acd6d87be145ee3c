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
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.ResponseBody;
import org.pinion.common.http.ByteRange;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.http.internal.CidText;

/** Files and directories are read. */
final class FileCommands {
    private static final int MAX_ROWS = 500_000;

    private final EmbeddedNode node;

    FileCommands(EmbeddedNode node) {
        this.node = node;
    }

    List<Command> commands() {
        return List.of(
                Command.of("cat", this::cat, "offset", "length", "offline"),
                Command.of("get", new GetCommand(node)::get, "archive", "compress", "compression-level", "offline"),
                Command.of("ls", this::list, "headers", "resolve-type", "size", "stream", "long", "offline"),
                Command.of("files/ls", this::filesList, "long"),
                Command.of("files/stat", this::filesStat, "format", "hash", "size", "offline"),
                Command.of("files/read", this::filesRead, "offset", "count"));
    }

    private void cat(KuboCall call) throws IOException {
        long offset = call.number("offset", 0);
        if (offset < 0) {
            throw new KuboApiException("cannot specify negative offset");
        }
        boolean limited = call.has("length");
        long length = call.number("length", Long.MAX_VALUE);
        if (length < 0) {
            throw new KuboApiException("cannot specify negative length");
        }
        List<String> paths = call.args("ipfs-path");
        BlockFetcher blocks = call.download().keep(call.blocks(node));
        UnixFsReader reader = new UnixFsReader(blocks);
        List<CatFile> files = new ArrayList<>();
        long total = 0;
        for (String path : paths) {
            Cid cid = PathArgument.resolve(call.path(path), blocks);
            UnixFsStat stat = reader.stat(cid);
            boolean isLink = stat.type() == UnixFsType.SYMLINK;
            CatFile file = new CatFile(cid, total, isLink ? stat.fileBytes() : fileBytes(stat), isLink);
            files.add(file);
            total += file.size;
        }
        long sent = Math.max(0, Math.min(total - offset, limited ? length : Long.MAX_VALUE));
        Reply.bytes(
                call,
                "text/plain",
                sent,
                ResponseBody.resumable(
                        sent,
                        (out, position) -> StepwiseTask.sequence(files.stream()
                                .<StepwiseTask.Factory>map(
                                        file -> () -> file.open(reader, offset + position, offset + sent, out))
                                .iterator())));
    }

    /** One of the files that {@code cat} joins; {@code start} is its position among them. */
    private record CatFile(Cid cid, long start, long size, boolean isLink) {
        /** Writes its part of the range from {@code from} up to, not including, {@code end}. */
        StepwiseTask open(UnixFsReader reader, long from, long end, OutputStream out) throws IOException {
            long skip = Math.max(0, from - start);
            long part = Math.min(size, end - start) - skip;
            return isLink && part > 0
                    ? StepwiseTask.of(() -> out.write(reader.symlinkBytes(cid), (int) skip, (int) part))
                    : reader.copyStepwise(cid, skip, part, out);
        }
    }

    static long fileBytes(UnixFsStat stat) {
        if (stat.isDirectory()) {
            throw new KuboApiException("this dag node is a directory");
        }
        if (stat.type() == UnixFsType.SYMLINK) {
            throw new KuboApiException("this dag node is a symbolic link; it cannot be read as a file");
        }
        return stat.fileBytes();
    }

    private void list(KuboCall call) throws IOException {
        boolean stream = call.flag("stream", false);
        boolean children = call.flag("resolve-type", true) || call.flag("size", true);
        CidText cids = call.cids();
        Reply.Values out = Reply.values(call);
        List<Object> objects = new ArrayList<>();
        List<String> texts = call.args("ipfs-path");
        try (BlockFetcher blocks = call.blocks(node)) {
            UnixFsReader reader = new UnixFsReader(blocks);
            List<Cid> roots = PathArgument.resolve(call.paths(texts), blocks);
            for (int i = 0; i < roots.size(); i++) {
                String text = texts.get(i);
                NavigableMap<String, List<Object>> rows = new TreeMap<>(Utf8Order.INSTANCE);
                int[] count = new int[1];
                entries(roots.get(i), reader, blocks, entry -> {
                    Object row = row(reader, entry, children, cids);
                    if (stream) {
                        out.put(PlainJson.object(
                                "Objects", List.of(PlainJson.object("Hash", text, "Links", List.of(row)))));
                    } else if (++count[0] > MAX_ROWS) {
                        throw new KuboApiException("more than " + MAX_ROWS + " entries; use stream=true");
                    } else {
                        rows.computeIfAbsent(entry.name(), name -> new ArrayList<>(1))
                                .add(row);
                    }
                });
                objects.add(PlainJson.object(
                        "Hash",
                        text,
                        "Links",
                        rows.values().stream().flatMap(List::stream).toList()));
            }
        }
        if (stream) {
            out.flush();
        } else {
            Reply.single(call, PlainJson.object("Objects", objects));
        }
    }

    /** Entries of a directory, or the links of another node. */
    private static void entries(Cid cid, UnixFsReader reader, BlockSource blocks, UnixFsReader.EntryVisitor visitor)
            throws IOException {
        if (cid.codec() != Cid.DAG_PB) {
            for (Cid link : DagWalker.links(cid, blocks.get(cid))) {
                visitor.entry(new DirectoryEntry("", link, 0));
            }
            return;
        }
        if (reader.stat(cid).isDirectory()) {
            reader.forEachEntry(cid, visitor);
            return;
        }
        for (PbLink link : DagPb.decode(blocks.get(cid)).links()) {
            visitor.entry(new DirectoryEntry(link.name(), link.cid(), link.tsize()));
        }
    }

    private static Map<String, @Nullable Object> row(
            UnixFsReader reader, DirectoryEntry entry, boolean resolve, CidText cids) throws IOException {
        int type = 0;
        long size = 0;
        long mode = 0;
        String target = "";
        String time = GoMode.time(null);
        if (entry.cid().codec() == Cid.RAW) {
            type = 2;
            size = entry.cumulativeBytes();
        } else if (resolve && entry.cid().codec() == Cid.DAG_PB) {
            UnixFsStat stat = reader.stat(entry.cid());
            size = stat.fileBytes();
            mode = GoMode.of(stat);
            time = GoMode.time(stat.mtime());
            switch (stat.type()) {
                case DIRECTORY, HAMT_SHARD -> type = 1;
                case SYMLINK -> {
                    type = 4;
                    target = reader.symlinkTarget(entry.cid());
                }
                case RAW, FILE, METADATA -> type = 2;
            }
        }
        return PlainJson.object(
                "Name",
                entry.name(),
                "Hash",
                cids.of(entry.cid()),
                "Size",
                size,
                "Type",
                type,
                "Target",
                target,
                "Mode",
                mode,
                "ModTime",
                time);
    }

    /** Resolves the path of a {@code files} command, which must not be in the mutable file system. */
    private static Cid immutable(KuboCall call, String text, BlockSource blocks) throws IOException {
        if (!text.startsWith("/ipfs/")) {
            throw UnsupportedCommands.files("reading " + text);
        }
        return PathArgument.resolve(call.path(text), blocks);
    }

    private void filesList(KuboCall call) throws IOException {
        String text = call.anyArgs().isEmpty() ? "/" : call.queryArg("path");
        if (text.equals("/")) {
            Reply.single(call, PlainJson.object("Entries", null));
            return;
        }
        boolean whole = call.flag("long", false);
        CidText cids = call.cids();
        List<Object> rows = new ArrayList<>();
        try (BlockFetcher blocks = call.blocks(node)) {
            UnixFsReader reader = new UnixFsReader(blocks);
            for (DirectoryEntry entry : reader.list(immutable(call, text, blocks), MAX_ROWS)) {
                Map<String, @Nullable Object> row = row(reader, entry, whole, cids);
                boolean folder = Integer.valueOf(1).equals(row.get("Type"));
                rows.add(PlainJson.object(
                        "Name", entry.name(),
                        "Type", whole && folder ? 1 : 0,
                        "Size", whole ? row.get("Size") : 0,
                        "Hash", whole ? row.get("Hash") : ""));
            }
        }
        Reply.single(call, PlainJson.object("Entries", rows));
    }

    private void filesStat(KuboCall call) throws IOException {
        try (BlockFetcher blocks = call.blocks(node)) {
            Cid cid = immutable(call, call.queryArg("path"), blocks);
            UnixFsStat stat = new UnixFsReader(blocks).stat(cid);
            Map<String, @Nullable Object> answer = PlainJson.object(
                    "Hash", call.cids().of(cid),
                    "Size", stat.fileBytes(),
                    "CumulativeSize", stat.cumulativeBytes(),
                    "Blocks", stat.links(),
                    "Type", stat.isDirectory() ? "directory" : "file");
            UnixFsNode.Mtime mtime = stat.mtime();
            if (mtime != null) {
                answer.put("Mtime", mtime.seconds());
                if (mtime.nanos() != 0) {
                    answer.put("MtimeNsecs", mtime.nanos());
                }
            }
            if (GoMode.of(stat) != 0) {
                answer.put("Mode", String.format(Locale.ROOT, "%04o", GoMode.of(stat)));
            }
            Reply.single(call, answer);
        }
    }

    private void filesRead(KuboCall call) throws IOException {
        long offset = call.number("offset", 0);
        if (offset < 0) {
            throw new KuboApiException("cannot specify negative offset");
        }
        long count = call.number("count", Long.MAX_VALUE);
        if (count < 0) {
            throw new KuboApiException("cannot specify negative 'count'");
        }
        BlockFetcher blocks = call.download().keep(call.blocks(node));
        Cid cid = immutable(call, call.queryArg("path"), blocks);
        UnixFsReader reader = new UnixFsReader(blocks);
        long size = fileBytes(reader.stat(cid));
        if (offset > size) {
            throw new KuboApiException("offset was past end of file (" + offset + " > " + size + ")");
        }
        Reply.bytes(
                call,
                "text/plain",
                -1,
                ResponseBody.file(reader, cid, new ByteRange(offset, Math.min(count, size - offset))));
    }
}
