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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.common.FolderMemory;
import org.pinion.common.upload.EntryImporter;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.unixfs.DirectoryTree;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddSource.Entry;
import org.pinion.spi.adder.AddSource.Kind;
import org.pinion.spi.adder.FullFolders;
import org.pinion.spi.adder.PartSource;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/** {@code add}: files and folders of the body become blocks of the node. */
final class AddCommand {

    private final EmbeddedNode node;
    private final PinBackend pins;
    private final String profile;

    /** @param profile the import profile that counts where a call says nothing; empty = none */
    AddCommand(EmbeddedNode node, PinBackend pins, String profile) {
        this.node = node;
        this.pins = pins;
        this.profile = profile;
    }

    List<Command> commands() {
        return List.of(Command.of(
                "add",
                this::add,
                "quiet",
                "quieter",
                "silent",
                "progress",
                "trickle",
                "only-hash",
                "wrap-with-directory",
                "chunker",
                "raw-leaves",
                "cid-version",
                "hash",
                "inline",
                "inline-limit",
                "max-file-links",
                "max-directory-links",
                "max-hamt-fanout",
                "profile",
                "empty-dirs",
                "preserve-mode",
                "preserve-mtime",
                "mode",
                "mtime",
                "mtime-nsecs",
                "pin",
                "pin-name"));
    }

    private void add(KuboCall call) throws IOException {
        AddOptions options = AddOptions.of(call, profile);
        AddSource source = new PartSource(call.parts("path"));
        if (!options.emptyFolders()) {
            source = new FullFolders(source, !options.wrap());
        }
        try (Keep keep = node.blocks().keep();
                FolderMemory memory = new FolderMemory(call.memory())) {
            new Session(call, options, options.onlyHash() ? null : keep, memory).run(source);
        }
    }

    /** One add. */
    private final class Session extends EntryImporter implements BlockSink {
        private static final int GROUP_BYTES = 1 << 20;
        private static final int GROUP_BLOCKS = 256;

        private final KuboCall call;
        private final AddOptions options;
        private final CidText cids;
        private final @Nullable Keep keep;
        private final Reply.Values out;
        private final boolean silent;
        private final boolean progress;
        private final List<Block> group = new ArrayList<>();
        private int groupBytes;
        private boolean hasEntries;

        /** What the answers are about; null when a folder is put around everything. */
        private @Nullable Entry top;

        Session(KuboCall call, AddOptions options, @Nullable Keep keep, FolderMemory memory) {
            super(options.dag(), options.attributes(), options.wrap(), memory);
            this.call = call;
            this.options = options;
            this.keep = keep;
            out = Reply.values(call);
            silent = call.flag("silent", false);
            progress = call.flag("progress", false);
            cids = call.cids();
        }

        void run(AddSource source) throws IOException {
            try {
                importAll(() -> requireAny(source.next()), this);
            } catch (IllegalArgumentException e) {
                throw new KuboApiException(String.valueOf(e.getMessage()), e);
            }
            out.flush();
        }

        private @Nullable Entry requireAny(@Nullable Entry next) {
            if (next == null && !hasEntries) {
                throw new UsageException("file argument 'path' is required");
            }
            hasEntries = true;
            return next;
        }

        @Override
        protected DirectoryTree openFolder(String name) {
            DirectoryTree tree = new DirectoryTree(options.dag());
            if (options.wrap()) {
                tree.putDirectory("", options.attributes().ofMade());
            }
            return tree;
        }

        @Override
        protected void beginEntry(Entry entry, @Nullable String folder, String path) {
            if (!options.wrap() && entry.path().indexOf('/') < 0) {
                top = entry;
            }
        }

        @Override
        protected DagRoot buildFile(Entry entry, String path, FileAttributes kept) throws IOException {
            InputStream content = progress ? new Progress(entry.content(), entry.path()) : entry.content();
            DagRoot root = FileImporter.addFile(content, kept, options.dag(), this);
            if (content instanceof Progress counted) {
                counted.end();
            }
            return root;
        }

        @Override
        protected void rootFileBuilt(Entry entry, DagRoot file) throws IOException {
            fileAdded(entry, file);
            root(file);
        }

        @Override
        protected void innerFileBuilt(Entry entry, DagRoot file, Runnable link) throws IOException {
            fileAdded(entry, file);
            link.run();
        }

        @Override
        protected void rootFolderBuilt(String name, DagRoot folder) throws IOException {
            root(folder);
        }

        private void fileAdded(Entry entry, DagRoot file) throws IOException {
            added(entry.path().isEmpty() ? cids.of(file.cid()) : entry.path(), file);
        }

        @Override
        protected void added(String name, DagRoot root) throws IOException {
            if (!silent) {
                tell(PlainJson.object(
                        "Name", name,
                        "Hash", cids.of(root.cid()),
                        "Size", Long.toString(root.cumulativeBytes())));
            }
        }

        /** Sends a line, with mode and time of the entry at the top that it belongs to, kept or not. */
        private void tell(Map<String, @Nullable Object> line) throws IOException {
            Entry entry = top;
            if (entry != null) {
                UnixFsType type = entry.kind() == Kind.FOLDER
                        ? UnixFsType.DIRECTORY
                        : entry.kind() == Kind.LINK ? UnixFsType.SYMLINK : UnixFsType.FILE;
                long mode = GoMode.of(entry.attributes().mode(), type);
                if (mode != 0) {
                    line.put("Mode", "0" + Long.toOctalString(mode));
                }
                UnixFsNode.Mtime mtime = entry.attributes().mtime();
                if (mtime != null && mtime.seconds() != 0) {
                    line.put("Mtime", mtime.seconds());
                }
                if (mtime != null && mtime.nanos() != 0) {
                    line.put("MtimeNsecs", mtime.nanos());
                }
            }
            out.put(line);
        }

        private void root(DagRoot root) throws IOException {
            flush();
            Cid cid = root.cid();
            call.exchange().auditTarget(cid.toString());
            if (options.pin() && keep != null) {
                pins.pin(cid, options.pinName(), call);
            }
        }

        @Override
        public void put(Block block, long cumulativeBytes) {
            call.deadline().left();
            if (keep == null) {
                return;
            }
            group.add(block);
            groupBytes += block.data().length;
            if (groupBytes >= GROUP_BYTES || group.size() >= GROUP_BLOCKS) {
                flush();
            }
        }

        private void flush() {
            if (keep != null && !group.isEmpty()) {
                node.blocks().put(group, keep);
            }
            group.clear();
            groupBytes = 0;
        }

        /** Tells how much of a file was read. */
        private final class Progress extends FilterInputStream {
            private static final int STEP_BYTES = 256 << 10;

            private final String name;
            private long bytes;
            private long told;

            Progress(InputStream in, String name) {
                super(in);
                this.name = name;
            }

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int size = super.read(target, offset, length);
                bytes += Math.max(size, 0);
                if (bytes - told >= STEP_BYTES) {
                    tell();
                }
                return size;
            }

            void end() throws IOException {
                if (bytes > told) {
                    tell();
                }
            }

            private void tell() throws IOException {
                told = bytes;
                Session.this.tell(PlainJson.object("Name", name, "Bytes", bytes));
            }
        }
    }
}
