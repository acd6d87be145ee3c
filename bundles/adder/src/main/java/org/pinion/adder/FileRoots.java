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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.FolderMemory;
import org.pinion.common.upload.EntryImporter;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.HashPool;
import org.pinion.ipld.dag.unixfs.DirectoryTree;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddOutput.Added;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddSource.Entry;
import org.pinion.spi.adder.AddSource.Kind;
import org.pinion.spi.adder.FullFolders;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;

/** Imports UnixFS into the session of one add, with the lines and the shards that IPFS Cluster produces. */
final class FileRoots extends EntryImporter implements Roots {

    private final AddParams params;
    private final ImportOptions options;
    private final Session session;
    private final AddOutput output;
    private final HashPool hashes;

    private final @Nullable UploadedFiles uploaded;
    private final List<Cid> roots = new ArrayList<>();
    /** Folders at the top by name, also finished ones: a part that comes late still finds its folder. */
    private final Map<String, DirectoryTree> folders = new HashMap<>();

    /** Roots of those that are finished. */
    private final Map<String, Cid> finished = new HashMap<>();

    private boolean treeBegun;

    FileRoots(
            AddParams params,
            Session session,
            AddOutput output,
            Part<IpfsBlocks> network,
            HashPool hashes,
            FolderMemory memory,
            @Nullable RestrictedUploader uploader) {
        super(UploadParams.importOptions(params), params.attributes(), params.wrap(), memory);
        this.hashes = hashes;
        this.params = params;
        this.session = session;
        this.output = output;
        options = UploadParams.importOptions(params);
        uploaded =
                params.format().equals(UploadParams.INCREMENTAL) ? new UploadedFiles(session, network, uploader) : null;
    }

    @Override
    public List<Cid> of(AddSource given) throws IOException {
        AddSource source = params.emptyFolders() ? given : new FullFolders(given, !params.wrap());
        try {
            importAll(source, session);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
        if (roots.isEmpty()) {
            throw Roots.bad("nothing to add: the request has no file");
        }
        return roots;
    }

    @Override
    protected DirectoryTree openFolder(String name) {
        return folders.computeIfAbsent(name, absent -> new DirectoryTree(options));
    }

    @Override
    protected void beginEntry(Entry entry, @Nullable String folder, String path) throws IOException {
        if (folder != null && session.takesTreeBlocks() && finished.containsKey(folder)) {
            throw Roots.bad("\"" + entry.path() + "\" comes after its folder has ended, which sharding does not allow;"
                    + " send what is in one folder together");
        }
        if (entry.kind() == Kind.FOLDER && !path.isEmpty()) {
            beginTree();
        }
    }

    @Override
    protected void rootFileBuilt(Entry entry, DagRoot file) throws IOException {
        if (session.takesTreeBlocks()) {
            beginTree();
            DirectoryTree tree = new DirectoryTree(options);
            tree.put(file.cid().toString(), file);
            tree.build(session, (path, directory) -> {});
        }
        added(entry.path(), file);
        root(file.cid());
    }

    @Override
    protected void innerFileBuilt(Entry entry, DagRoot file, Runnable link) throws IOException {
        beginTree();
        link.run();
        added(entry.path(), file);
    }

    /** The reference keeps an empty folder in its tree, also where none is left in the end; shards count it. */
    private void beginTree() throws IOException {
        if (session.takesTreeBlocks() && !treeBegun) {
            treeBegun = true;
            new DirectoryTree(options).build(session, (path, directory) -> {});
        }
    }

    private void root(Cid cid) throws IOException {
        completeFiles();
        roots.add(cid);
        session.root(cid);
        treeBegun = false;
    }

    private void completeFiles() throws IOException {
        if (uploaded != null) {
            uploaded.complete();
        }
    }

    @Override
    protected DagRoot buildFile(Entry entry, String path, FileAttributes kept) throws IOException {
        if (uploaded != null) {
            return uploaded.read(entry.content());
        }
        InputStream arriving = keepingAlive(entry.content());
        if (!params.progress()) {
            return FileImporter.addFile(arriving, kept, options, session, hashes);
        }
        ProgressInput content =
                new ProgressInput(arriving, bytes -> output.added(new Added(path, null, bytes, 0, List.of())));
        return FileImporter.addFile(content, kept, options, session, hashes);
    }

    /** A client whose source is silent sends single bytes, which can take days to fill a block. */
    private InputStream keepingAlive(InputStream content) {
        return new FilterInputStream(content) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                session.keepAlive();
                return in.read(target, offset, length);
            }
        };
    }

    @Override
    protected void completeFolder(DirectoryTree tree) throws IOException {
        if (params.wrap()) {
            tree.putDirectory("", params.attributes().ofMade());
        }
        completeFiles();
    }

    @Override
    protected void rootFolderBuilt(String name, DagRoot root) throws IOException {
        Cid before = finished.put(name, root.cid());
        if (before != null) {
            roots.remove(before);
        }
        root(root.cid());
    }

    @Override
    protected void added(String name, DagRoot root) throws IOException {
        output.added(new Added(name, root.cid(), 0, root.cumulativeBytes(), session.allocations()));
    }
}
