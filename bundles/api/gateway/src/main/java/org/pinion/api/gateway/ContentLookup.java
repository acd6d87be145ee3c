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
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockedPathFilter;
import org.pinion.api.common.KuboCodecs;
import org.pinion.common.site.HeaderRules;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.SiteFiles;
import org.pinion.common.site.SiteTree;
import org.pinion.common.site.SiteUrl;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/** Finds the blocks that paths below the root of a request lead to, and refuses those that are blocked. For one thread. */
final class ContentLookup implements SiteTree {
    private final SiteRoot root;
    private final ContentReads reads;

    ContentLookup(SiteRoot root, ContentReads reads) {
        this.root = root;
        this.reads = reads;
    }

    /**
     * Resolves a path, with the help of the cache.
     *
     * @throws NoSuchEntryException if it does not exist
     */
    ResolvedPath find(List<String> names) throws IOException {
        root.check(reads.denylist(), names);
        return resolve(root.below(names));
    }

    boolean exists(List<String> names) throws IOException {
        try {
            find(names);
            return true;
        } catch (NoSuchEntryException none) {
            return false;
        }
    }

    /** The node that the root stands for. A rule for exactly its path does not block what is below it. */
    Cid rootCid() throws IOException {
        return resolve(root.path()).target();
    }

    /** The blocks that lead to an entry, from the CID at which the root's path starts. */
    ResolvedPath pathTo(SiteFiles.Entry entry) throws IOException {
        return new ResolvedPath(
                Stream.concat(
                                resolve(root.path()).blocks().stream(),
                                entry.blocks().stream().skip(1))
                        .toList(),
                List.of());
    }

    /** Refuses an entry if one of its paths is blocked; {@link #child} has checked its blocks. */
    void check(SiteFiles.Entry entry) {
        entry.paths().forEach(names -> root.check(reads.denylist(), names));
    }

    @Override
    public UnixFsReader reader() {
        return new UnixFsReader(reads.blocks());
    }

    @Override
    public @Nullable Cid child(Cid directory, String name) throws IOException {
        Cid child = reads.cache()
                .child(directory, name, () -> new LookupCache.Child(SiteTree.super.child(directory, name)));
        if (child != null) {
            reads.denylist().check(child);
        }
        return child;
    }

    @Override
    public @Nullable UnixFsStat describe(Cid node) throws IOException {
        try {
            return stat(node);
        } catch (IOException failure) {
            // If the block can be read, the failure was one of decoding.
            reads.blocks().get(node);
            return null;
        }
    }

    private ResolvedPath resolve(IpfsPath path) throws IOException {
        return checked(reads.cache()
                .path(path.toString(), () -> KuboCodecs.resolver(reads.blocks()).resolve(path)));
    }

    /** Like {@link #find}, but reads every block of the path from a source. */
    ResolvedPath walk(List<String> names, BlockSource source) throws IOException {
        root.check(reads.denylist(), names);
        return checked(KuboCodecs.resolver(source).resolve(root.below(names)));
    }

    /** A cached path and a response without a body read no block, so nothing else would check these. */
    private ResolvedPath checked(ResolvedPath resolved) {
        resolved.blocks().forEach(reads.denylist()::check);
        return resolved;
    }

    UnixFsStat stat(Cid cid) throws IOException {
        return reads.cache().stat(cid, () -> reader().stat(cid));
    }

    /** The {@code index.html} of a directory; null if it has no such file. */
    @Nullable
    Cid index(List<String> directory) throws IOException {
        try {
            Cid index = find(Stream.concat(directory.stream(), Stream.of(SiteFiles.INDEX))
                            .toList())
                    .target();
            UnixFsStat stat = stat(index);
            return stat.isDirectory() || stat.type() == UnixFsType.SYMLINK ? null : index;
        } catch (NoSuchEntryException none) {
            return null;
        }
    }

    /** The rule of the root's {@code _redirects} file that the specification applies to a missing path; null if there is none. */
    RedirectRules.@Nullable Match redirect(SiteUrl url) throws IOException {
        Cid file;
        try {
            file = find(List.of(RedirectRules.FILE)).target();
        } catch (NoSuchEntryException none) {
            return null;
        }
        RedirectRules rules = rules(file, RedirectRules.Dialect.SPECIFICATION);
        if (!rules.faults().isEmpty()) {
            throw new HttpStatusException(
                    500, "could not parse " + rules.faults().get(0).message());
        }
        return rules.match(url);
    }

    RedirectRules rules(Cid file, RedirectRules.Dialect dialect) throws IOException {
        return reads.cache().redirects(file, dialect, () -> RedirectRules.read(reader(), file, dialect));
    }

    /** A source for the archive of a path, which refuses the blocked paths below it. */
    BlockSource forArchive(BlockSource source, List<String> names, Cid target) {
        return BlockedPathFilter.of(source, reads.denylist(), root.aliasesBelow(names), target);
    }

    HeaderRules headers(Cid file) throws IOException {
        return reads.cache().headers(file, () -> {
            try (InputStream in = reader().open(file)) {
                return HeaderRules.read(in);
            }
        });
    }
}
