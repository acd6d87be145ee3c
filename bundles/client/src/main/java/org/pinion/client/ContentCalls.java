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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.Supplier;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.flow.Cursor;

/**
 * Lists and reads content at any peer, whether or not it holds a copy. Every method blocks; the caller closes cursors and
 * streams. Any thread.
 *
 * <p>A <em>target</em> is a CID, an IPFS path, a URL, or the name of a pin or a site, optionally followed by a
 * path. Failures are {@link ApiException}s, also while a stream is read: 404 for an unknown name, 504 for a missing block,
 * and 501 if the peer runs IPFS Cluster.
 */
public final class ContentCalls {
    private static final Duration DEFAULT_BLOCK_TIMEOUT = Duration.ofSeconds(30);

    /** How much longer than the block timeout a download may be silent before the peer counts as unresponsive. */
    private static final Duration SILENCE_MARGIN = Duration.ofSeconds(30);

    private final HttpTransport http;
    private final Duration blockTimeout;

    ContentCalls(HttpTransport http) {
        this(http, DEFAULT_BLOCK_TIMEOUT);
    }

    private ContentCalls(HttpTransport http, Duration blockTimeout) {
        this.http = http;
        this.blockTimeout = blockTimeout;
    }

    /** The same calls with another limit for the peer's search for each block, from 1 s to 10 min; the default is 30 s. */
    public ContentCalls withBlockTimeout(Duration timeout) {
        return new ContentCalls(http, timeout);
    }

    /** Tells which of at most {@link BlockLookup#MAX_BLOCKS} blocks the cluster has. An add of local files does this by itself. */
    public FoundBlocks lookUp(BlockLookup request) {
        FoundBlocks found = supported(
                "look up blocks",
                "upload all of the content",
                () -> new DocumentCalls(http).post("/add/lookup", request, FoundBlocks.class));
        int asked = request.blocks().size();
        if (found.blocks().size() > asked || found.blocks().isEmpty() != (asked == 0)) {
            throw new ApiException(
                    500,
                    "a lookup of " + asked + " blocks has " + found.blocks().size() + " results");
        }
        return found;
    }

    /** Describes a target. */
    public ContentEntry stat(String target) {
        return supported(() -> http.one("GET", route("stat", target) + "&sniff=false", ContentEntry::read));
    }

    /** The media type of a file, from its name or its first bytes; empty if the target is no file. */
    public String mediaType(String target) {
        return supported(() -> http.one("GET", route("stat", target), in -> ApiRecords.field(in, "content_type")));
    }

    /** All entries of a directory, in their stored order. Any other target is listed as itself. */
    public Cursor<ContentEntry> list(String target) {
        return list(target, "", 0);
    }

    /**
     * A page of the entries of a directory.
     *
     * @param after the name of the last entry of the previous page; empty for the first page
     * @param limit the greatest number of entries; 0 for all
     */
    public Cursor<ContentEntry> list(String target, String after, int limit) {
        String page = "&after=" + ClusterClient.encode(after) + "&limit=" + limit;
        return supported(() -> http.stream("GET", route("ls", target) + page, ContentEntry::read));
    }

    /**
     * A page of a directory with its small files and subdirectories, as far as they fit into a few megabytes.
     *
     * @param after the name of the last entry of the previous page; empty for the first page
     */
    public ContentPage tree(String target, String after) {
        String route = route("tree", target) + "&after=" + ClusterClient.encode(after);
        try (InputStream in = new ResponseBody(open(route, ""), silenceLimit())) {
            return ContentPage.read(in);
        } catch (IOException e) {
            throw new ApiException("the peer's listing of " + target + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Reads a whole file; see {@link #read(ContentEntry, long, long)}. */
    public InputStream read(String target) {
        return read(stat(target), 0, Long.MAX_VALUE);
    }

    /**
     * Reads a range of a file. The stream returns all of the range or fails. If the connection breaks after some progress, it
     * continues with a new request.
     *
     * @param length the greatest number of bytes; the range ends with the file at the latest
     * @throws IllegalArgumentException if the entry is no file, or the range is negative or begins behind the file's end
     */
    public InputStream read(ContentEntry file, long offset, long length) {
        if (file.type() != ContentEntry.Type.FILE) {
            throw new IllegalArgumentException(
                    file.cid() + " is not a file but of type " + file.type().text());
        }
        if (offset < 0 || length < 0 || offset > file.size()) {
            throw new IllegalArgumentException(
                    "cannot read " + length + " bytes at offset " + offset + " of a file of " + file.size() + " bytes");
        }
        String route = route("cat", file.cid().toString()) + "&download=true";
        long end = offset + Math.min(length, file.size() - offset);
        return new FileRangeInput(range -> open(route, range), file, offset, end, silenceLimit());
    }

    /** A file or a directory as a tar archive. */
    public InputStream tar(String target) {
        return new ResponseBody(open(route("tar", target), ""), silenceLimit());
    }

    /** All blocks below a target as a CAR, depth first and each once, as {@code ipfs dag export} writes them. */
    public InputStream car(String target) {
        return new ResponseBody(open(route("car", target), ""), silenceLimit());
    }

    private HttpExchange open(String route, String range) {
        return supported(() -> http.download(route, range));
    }

    /** The client's own timeout, if it has one, applies instead. */
    private Duration silenceLimit() {
        return http.hasTimeout() ? Duration.ZERO : blockTimeout.plus(SILENCE_MARGIN);
    }

    private String route(String name, String target) {
        return "/content/" + name + "?path=" + ClusterClient.encode(target) + "&block-timeout="
                + blockTimeout.toMillis() + "ms";
    }

    private static <T> T supported(Supplier<T> request) {
        return supported("read content", "use the gateway of its IPFS node", request);
    }

    private static <T> T supported(String action, String alternative, Supplier<T> request) {
        try {
            return request.get();
        } catch (ApiException e) {
            if (e.isUnknownRoute()) {
                throw new ApiException(
                        501,
                        "this peer cannot " + action
                                + ": it runs IPFS Cluster, or is still starting;"
                                + " ask a peer of Pinion, or " + alternative);
            }
            throw e;
        }
    }
}
