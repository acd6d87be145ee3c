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
package org.pinion.common.site;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;

/** Finds the files of a site, and follows symbolic links that stay inside its root. Stateless; blocks and fails as its tree does. */
public final class SiteFiles {
    /** The page of a directory. */
    public static final String INDEX = "index.html";

    /** The most symbolic links on one path, as in Linux. */
    public static final int MAX_LINKS = 40;

    private static final int MAX_TARGET_BYTES = 4096;
    private static final int MAX_STEPS = 1024;

    private final SiteTree tree;
    private final Cid root;

    /** What a path leads to. */
    public enum Kind {
        FILE,
        DIRECTORY,
        /** The path reaches a block that is not UnixFS, and may continue inside it. */
        OTHER,
        MISSING,
        /** A link is absolute or leads above the root. */
        OUTSIDE,
        /** The links form a cycle, or are too many or too long to follow. */
        LOOP
    }

    /**
     * The result of a lookup.
     *
     * @param paths the path that was looked up, what each link made of it, and the path without links if it exists
     * @param blocks the root and the nodes along the path without links, as far as it was followed
     */
    public record Entry(Kind kind, List<List<String>> paths, List<Cid> blocks) {
        /** Copies the lists. */
        public Entry {
            paths = paths.stream().map(List::copyOf).toList();
            blocks = List.copyOf(blocks);
        }

        /** The node at which the lookup ended. */
        public Cid cid() {
            return blocks.get(blocks.size() - 1);
        }

        /** The last of the paths. */
        public List<String> realPath() {
            return paths.get(paths.size() - 1);
        }

        /** Whether the path leads to a regular file. */
        public boolean isFile() {
            return kind == Kind.FILE;
        }
    }

    /** Reads nothing yet. */
    public SiteFiles(SiteTree tree, Cid root) {
        this.tree = tree;
        this.root = root;
    }

    /** Follows a path as a file system does: {@code ..} after a link is the parent of the link's target. */
    public Entry find(List<String> names) throws IOException {
        Walk walk = new Walk(names);
        Kind kind = walk.run();
        return new Entry(kind, walk.paths, walk.blocks);
    }

    /**
     * Finds the file for the path of a URL: the file itself, the directory's index, or with clean URLs the name with {@code .html}. If
     * both of the latter exist, a trailing slash selects the index. Without such a file, the result is that of {@link #find}.
     */
    public Entry page(List<String> names, boolean hasTrailingSlash, boolean cleanUrls) throws IOException {
        Entry exact = find(names);
        if (exact.isFile() || exact.kind() == Kind.OTHER) {
            return exact;
        }
        List<List<String>> candidates = new ArrayList<>();
        if (cleanUrls && !names.isEmpty()) {
            int last = names.size() - 1;
            candidates.add(concat(names.subList(0, last), List.of(names.get(last) + ".html")));
        }
        if (exact.kind() == Kind.DIRECTORY) {
            candidates.add(hasTrailingSlash ? 0 : candidates.size(), concat(names, List.of(INDEX)));
        }
        for (List<String> candidate : candidates) {
            Entry page = find(candidate);
            if (page.isFile()) {
                return page;
            }
        }
        return exact;
    }

    private static List<String> concat(Collection<String> first, Collection<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private final class Walk {
        final List<List<String>> paths = new ArrayList<>();
        final List<Cid> blocks = new ArrayList<>(List.of(root));
        private final List<String> walked = new ArrayList<>();
        private final Deque<String> ahead;

        Walk(List<String> names) {
            ahead = new ArrayDeque<>(names);
            paths.add(names);
        }

        Kind run() throws IOException {
            Kind kind = visit(root);
            for (int steps = 0; kind == Kind.DIRECTORY && !ahead.isEmpty(); steps++) {
                kind = steps < MAX_STEPS ? step(ahead.remove()) : Kind.LOOP;
            }
            if (kind == Kind.FILE && !ahead.isEmpty()) {
                return Kind.MISSING;
            }
            if (paths.size() > 1 && (kind == Kind.FILE || kind == Kind.DIRECTORY || kind == Kind.OTHER)) {
                paths.add(concat(walked, ahead));
            }
            return kind;
        }

        private Kind step(String name) throws IOException {
            if (name.equals(".")) {
                return Kind.DIRECTORY;
            }
            if (name.equals("..")) {
                return ascend();
            }
            Cid child = tree.child(blocks.get(walked.size()), name);
            if (child == null) {
                return Kind.MISSING;
            }
            walked.add(name);
            blocks.add(child);
            return visit(child);
        }

        private Kind ascend() {
            if (walked.isEmpty()) {
                return Kind.OUTSIDE;
            }
            blocks.remove(walked.size());
            walked.remove(walked.size() - 1);
            return Kind.DIRECTORY;
        }

        private Kind visit(Cid node) throws IOException {
            UnixFsStat stat = node.codec() == Cid.DAG_PB ? tree.describe(node) : null;
            if (stat == null) {
                return node.codec() == Cid.RAW ? Kind.FILE : Kind.OTHER;
            }
            if (stat.type() != UnixFsType.SYMLINK) {
                return stat.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
            }
            if (paths.size() > MAX_LINKS || stat.fileBytes() > MAX_TARGET_BYTES) {
                return Kind.LOOP;
            }
            return follow(new String(tree.reader().symlinkBytes(node), StandardCharsets.UTF_8));
        }

        private Kind follow(String target) {
            if (target.isEmpty()) {
                return Kind.MISSING;
            }
            if (target.startsWith("/") || ascend() == Kind.OUTSIDE) {
                return Kind.OUTSIDE;
            }
            List<String> names = IpfsPath.split(target);
            for (int i = names.size() - 1; i >= 0; i--) {
                ahead.addFirst(names.get(i));
            }
            paths.add(IpfsPath.split(IpfsPath.normalize(String.join("/", concat(walked, ahead)))));
            return Kind.DIRECTORY;
        }
    }
}
