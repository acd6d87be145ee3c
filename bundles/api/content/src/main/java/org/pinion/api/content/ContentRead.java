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
package org.pinion.api.content;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.BlockedPathFilter;
import org.pinion.api.common.ClientGoneException;
import org.pinion.api.common.ContentSniffer;
import org.pinion.api.common.Download;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.MediaTypes;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.names.ContentResolver.Resolved;

/** The resolved target of one request, and the blocks below it. For one thread. */
final class ContentRead implements AutoCloseable {
    static final String PATH = "path";
    static final String BLOCK_TIMEOUT = "block-timeout";
    static final Duration DEFAULT_BLOCK_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_BLOCK_TIMEOUT = Duration.ofMinutes(10);

    private final BlockDownloads downloads;
    private final ContentTarget target;
    private final BlockFetcher fetcher;

    private Cid cid;
    private boolean closed;

    /** The latest block, because a node is read once to learn its type and again for its content. */
    private @Nullable Block latest;

    /** As {@link #latest}, for the entries of a directory, whose children are not prefetched. */
    private @Nullable Block latestEntry;

    private ContentRead(BlockDownloads downloads, ContentTarget target, BlockFetcher fetcher) {
        this.downloads = downloads;
        this.target = target;
        this.fetcher = fetcher;
        this.cid = target.root();
    }

    /** What is read, for whom, and how long the search for each block may take. */
    record Terms(String reference, Caller caller, Duration blockTimeout) {
        /** Checks the parameters of a request to the REST API. */
        static Terms of(Exchange exchange) {
            Exchange.Request request = exchange.request();
            return new Terms(
                    request.parameter(PATH),
                    exchange.caller(),
                    ContentRead.blockTimeout(request.parameter(BLOCK_TIMEOUT)));
        }
    }

    /** Checks the parameters of a request and follows its path. */
    static ContentRead open(Exchange exchange, BlockDownloads downloads) throws IOException {
        return open(Terms.of(exchange), downloads, deadline -> deadline.endingWith(exchange));
    }

    /** Follows a path for a read that ends with a download. */
    static ContentRead forDownload(Download download, Terms terms, BlockDownloads downloads) throws IOException {
        ContentRead read = open(terms, downloads, download::watch);
        download.onEnd(read::close);
        download.onTrim(read::trim);
        return read;
    }

    private void trim() {
        latest = null;
        latestEntry = null;
        fetcher.trim();
    }

    /** Follows a path; {@code watch} ties each deadline to the client, if there is one. */
    static ContentRead open(Terms terms, BlockDownloads downloads, UnaryOperator<RequestDeadline> watch)
            throws IOException {
        ContentServices services = downloads.services();
        Duration timeout = terms.blockTimeout();
        Resolved given = new ReferenceResolver(downloads).resolve(terms.reference(), terms.caller());
        IpfsPath path =
                services.allowedPath(given.path(), () -> watch.apply(RequestDeadline.unlimited(services.executors())));
        services.reads().require(terms.caller(), path.root());
        ContentTarget target = new ContentTarget(
                path.root(), path.names(), given.isObject() ? lastSegment(given.name()) : given.name());
        RequestDeadline deadline = watch.apply(RequestDeadline.perBlock(timeout, services.executors()));
        BlockFetcher fetcher =
                new BlockFetcher(new ClusterBlocks(downloads, timeout, BlockLocation.Node.NETWORK), deadline);
        downloads.enter();
        ContentRead read = new ContentRead(downloads, target, fetcher);
        try {
            read.cid = new UnixFsReader(fetcher::getWithoutChildren)
                    .resolve(target.root(), String.join("/", target.names()));
            services.denylist().check(read.cid);
            return read;
        } catch (IOException | RuntimeException | Error failure) {
            read.close();
            throw failure;
        }
    }

    private static String lastSegment(String name) {
        List<String> segments = IpfsPath.split(name);
        return segments.get(segments.size() - 1);
    }

    private static Duration blockTimeout(String text) {
        Duration timeout;
        try {
            timeout = text.isEmpty() ? DEFAULT_BLOCK_TIMEOUT : GoDuration.parse(text);
        } catch (IllegalArgumentException malformed) {
            timeout = Duration.ZERO;
        }
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(MAX_BLOCK_TIMEOUT) > 0) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, BLOCK_TIMEOUT + " must be a duration from 1s to 10m, not \"" + text + "\"");
        }
        return timeout;
    }

    /** The failure that a client is shown for one that reading threw. */
    static ClusterException translate(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof ClientGoneException gone) {
            return gone.toClusterException();
        } else if (failure instanceof NoSuchEntryException) {
            return new ClusterException(ErrorCode.NOT_FOUND, message, failure);
        } else if (failure instanceof IOException || failure instanceof DagWalkException) {
            // Blocks that cannot be read fail with other types, so the DAG itself is unusable.
            return new HttpStatusException(422, message);
        } else if (failure instanceof KuboApiException) {
            return new HttpStatusException(499, "the request was cancelled");
        }
        return ClusterException.of(failure);
    }

    ContentTarget target() {
        return target;
    }

    /** Where the path leads. */
    Cid cid() {
        return cid;
    }

    /** Reads a block, and prefetches those below it. */
    byte[] block(Cid wanted) throws IOException {
        if (latest == null || !latest.cid().equals(wanted)) {
            latest = new Block(wanted, fetcher.get(wanted));
        }
        return latest.data();
    }

    /** The blocks for an archive of the target; it fails at a blocked path. */
    BlockSource archiveBlocks() {
        return BlockedPathFilter.of(
                this::block, downloads.services().denylist(), List.of(IpfsPath.parse(target.path())), cid);
    }

    UnixFsReader files() {
        return new UnixFsReader(this::block);
    }

    /** Describes the target. */
    NodeSummary summary() throws IOException {
        return NodeSummary.of(cid, block(cid));
    }

    /** The size of the target in bytes; throws {@code BAD_REQUEST} unless it is a file. */
    long fileSize() throws IOException {
        NodeSummary summary = summary();
        if (summary.type() != NodeSummary.Type.FILE) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, target.path() + whyNoFile(summary));
        }
        return summary.size();
    }

    private static String whyNoFile(NodeSummary summary) {
        return switch (summary.type()) {
            case DIRECTORY -> " is a directory; list it with ls, or download it with get";
            case SYMLINK -> " is a symbolic link to \"" + summary.linkTarget() + "\"; read that path instead";
            case FILE, OTHER -> " is not a UnixFS file; download it as a CAR";
        };
    }

    /** Describes an entry of a directory. The link to a raw block has all that is needed, and a blocked entry counts as a file. */
    NodeSummary summary(DirectoryEntry entry) throws IOException {
        return (entry.cid().codec() == Cid.RAW && entry.cumulativeBytes() > 0)
                        || downloads.services().denylist().blocks(entry.cid())
                ? NodeSummary.ofRawLink(entry)
                : NodeSummary.of(entry.cid(), entryBlock(entry.cid()));
    }

    private byte[] entryBlock(Cid wanted) {
        if (latestEntry == null || !latestEntry.cid().equals(wanted)) {
            latestEntry = new Block(wanted, fetcher.getWithoutChildren(wanted));
        }
        return latestEntry.data();
    }

    /** The content of a file in a directory; null if it has several blocks, or not the size that is stated for it. */
    byte @Nullable [] singleBlockContent(NodeSummary file) throws IOException {
        UnixFsStat stat = file.stat();
        if (stat != null && stat.links() > 0) {
            return null;
        }
        try (InputStream in = new UnixFsReader(this::entryBlock).open(file.cid())) {
            byte[] content = in.readNBytes(Math.toIntExact(file.size()));
            return content.length == file.size() && in.read() < 0 ? content : null;
        }
    }

    /** Whether a denylist has a rule for a path below the target. */
    boolean isBlocked(String path) {
        Denylist denylist = downloads.services().denylist();
        try {
            return !denylist.isEmpty() && denylist.blocks(IpfsPath.parse(path));
        } catch (IllegalArgumentException unusableName) {
            return true;
        }
    }

    /** The media type of the target, which is a file: by the extension of a name, or else by its first bytes. */
    String mediaType(String name, long size) throws IOException {
        String type = MediaTypes.ofName(name);
        if (type != null) {
            return type;
        }
        byte[] root = block(cid);
        UnixFsReader reader =
                new UnixFsReader(wanted -> wanted.equals(cid) ? root : fetcher.getWithoutChildren(wanted));
        try (InputStream in = reader.open(cid)) {
            byte[] head = in.readNBytes(ContentSniffer.HEAD_BYTES);
            return ContentSniffer.typeOf(head, head.length == size);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            fetcher.close();

            downloads.leave();
        }
    }
}
