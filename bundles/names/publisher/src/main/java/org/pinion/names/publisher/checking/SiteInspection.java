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
package org.pinion.names.publisher.checking;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.KuboApiException;
import org.pinion.common.site.HeaderRules;
import org.pinion.common.site.NearMisses;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.SiteFiles;
import org.pinion.common.site.SiteTree;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.DirectoryIterator;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameOptions;
import org.pinion.spi.ClusterException;

/** One walk over a directory that finds unusable rules, broken links, secrets and an empty build. For one thread. */
final class SiteInspection implements SiteTree {
    /** The walk holds a block for each level. */
    private static final int MAX_DEPTH = 64;

    /** The faults have to fit into an HTTP trailer and into the name's history. */
    private static final int MAX_LISTED = 10;

    private static final int MAX_FAULT_CHARS = 300;

    /** Links are checked in this many pages, and in this much of each and of all. */
    private static final int MAX_PAGES = 2000;

    private static final int MAX_PAGE_BYTES = 1 << 20;
    private static final int MAX_BYTES_OF_PAGES = 16 << 20;
    private static final int MAX_LISTED_WARNINGS = 5;

    private final BlockSource blocks;
    private final UnixFsReader reader;
    private final Cid root;
    private final NameOptions options;
    private final BooleanSupplier hasTime;
    private final List<String> faults = new ArrayList<>();
    private final NearMisses nearMisses = new NearMisses();

    /** The pages nearest to the root come first. */
    private final NavigableMap<String, Cid> pages = new TreeMap<>(Comparator.<String>comparingLong(
                    path -> path.chars().filter(c -> c == '/').count())
            .thenComparing(Comparator.naturalOrder()));

    private long faultCount;
    private boolean hasContent;
    private boolean isComplete = true;

    /**
     * The result.
     *
     * @param faults the first of {@code faultCount}
     * @param isComplete false if the time ran out
     * @param warning about what visitors may miss, although it prevents no switch; empty if there is none
     */
    record Report(List<String> faults, long faultCount, boolean isComplete, String warning) {}

    SiteInspection(BlockSource blocks, Cid root, NameOptions options, BooleanSupplier hasTime) {
        this.blocks = blocks;
        this.reader = new UnixFsReader(blocks);
        this.root = root;
        this.options = options;
        this.hasTime = hasTime;
    }

    /** Fails if a block cannot be read. Content that is not a directory has no faults. */
    Report run() throws IOException {
        SiteFiles files = new SiteFiles(this, root);
        if (files.find(List.of()).kind() == SiteFiles.Kind.DIRECTORY) {
            SiteFiles.Entry rules = files.find(List.of(RedirectRules.FILE));
            if (rules.isFile()) {
                RedirectRules.read(reader, rules.cid(), RedirectRules.Dialect.NETLIFY)
                        .check(files, options.site().cleanUrls())
                        .forEach(found -> fault(found.message()));
            }
            SiteFiles.Entry headers = files.find(List.of(HeaderRules.FILE));
            if (headers.isFile()) {
                try (InputStream in = reader.open(headers.cid())) {
                    HeaderRules.read(in).faults().forEach(this::fault);
                }
            }
            walk(files, root, List.of());
            if (isComplete && !hasContent && faultCount == 0) {
                fault("the folder has no files, or only empty ones; check the build");
            }
        }
        return new Report(List.copyOf(faults), faultCount, isComplete, isComplete && faultCount == 0 ? warning() : "");
    }

    private void checkLinks() throws IOException {
        int left = MAX_BYTES_OF_PAGES;
        for (Map.Entry<String, Cid> page : pages.entrySet()) {
            if (left > 0 && hasTime.getAsBoolean() && isFile(page.getValue())) {
                try (InputStream in = reader.open(page.getValue())) {
                    byte[] text = in.readNBytes(MAX_PAGE_BYTES);
                    left -= text.length;
                    nearMisses.checkLinks(page.getKey(), new String(text, StandardCharsets.UTF_8));
                }
            }
        }
    }

    private String warning() {
        try {
            checkLinks();
        } catch (IOException | ClusterException | KuboApiException unreadablePage) {
            // The links only lead to warnings, so a blocked or distant page must not prevent the switch.
        }
        List<String> all = nearMisses.warnings();
        return all.isEmpty()
                ? ""
                : all.stream()
                        .limit(MAX_LISTED_WARNINGS)
                        .map(SiteInspection::printable)
                        .collect(Collectors.joining(
                                ". ", "Warning: ", all.size() > MAX_LISTED_WARNINGS ? ". And more." : "."));
    }

    private boolean isFile(Cid node) throws IOException {
        UnixFsStat stat = describe(node);
        return stat != null && !stat.isDirectory() && stat.type() != UnixFsType.SYMLINK;
    }

    private void notePath(String path, Cid node) {
        if (nearMisses.add(path)) {
            pages.put(path, node);
            if (pages.size() > MAX_PAGES) {
                pages.pollLastEntry();
            }
        }
    }

    private void walk(SiteFiles files, Cid directory, List<String> parent) throws IOException {
        DirectoryIterator children = reader.entries(directory);
        for (DirectoryEntry child = children.next(); child != null; child = children.next()) {
            if (parent.size() >= MAX_DEPTH) {
                fault(String.join("/", parent) + ": folders are checked only " + MAX_DEPTH + " levels deep");
                return;
            }
            if (!hasTime.getAsBoolean()) {
                isComplete = false;
                return;
            }
            List<String> path =
                    Stream.concat(parent.stream(), Stream.of(child.name())).toList();
            notePath(String.join("/", path), child.cid());
            if (options.hidden().protects(child.name())) {
                fault(String.join("/", path) + ": it may hold secrets; remove it, or pass --include " + child.name());
            } else if (child.cid().codec() == Cid.DAG_PB || !hasContent) {
                visit(files, child.cid(), path);
            }
        }
    }

    private void visit(SiteFiles files, Cid node, List<String> path) throws IOException {
        UnixFsStat stat = describe(node);
        if (stat == null) {
            hasContent = true;
        } else if (stat.isDirectory()) {
            walk(files, node, path);
        } else if (stat.type() == UnixFsType.SYMLINK) {
            checkLink(files, node, path);
        } else {
            hasContent |= stat.fileBytes() > 0;
        }
    }

    private void checkLink(SiteFiles files, Cid link, List<String> path) throws IOException {
        String reason = switch (files.find(path).kind()) {
            case FILE, DIRECTORY, OTHER -> "";
            case MISSING -> "leads to nothing that is published; correct or remove it";
            case OUTSIDE -> "is absolute or leaves the folder; use a relative link inside it, or a copy";
            case LOOP -> "leads into a loop; correct or remove it";
        };
        if (!reason.isEmpty()) {
            String target = new String(reader.symlinkBytes(link), StandardCharsets.UTF_8);
            fault(String.join("/", path) + ": the link to " + target + " " + reason);
        }
    }

    private void fault(String text) {
        if (++faultCount <= MAX_LISTED) {
            faults.add(printable(text));
        }
    }

    private static String printable(String text) {
        int half = MAX_FAULT_CHARS / 2;
        String cut = text.length() <= MAX_FAULT_CHARS
                ? text
                : text.substring(0, half) + "..." + text.substring(text.length() - half);
        return cut.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }

    @Override
    public UnixFsReader reader() {
        return reader;
    }

    @Override
    public @Nullable UnixFsStat describe(Cid node) throws IOException {
        // Reading first keeps a block that is unavailable apart from one that is not UnixFS.
        byte[] block = blocks.get(node);
        try {
            return new UnixFsReader(cid -> block).stat(node);
        } catch (IOException notUnixFs) {
            return null;
        }
    }
}
