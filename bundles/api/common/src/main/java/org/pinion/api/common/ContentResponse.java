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
package org.pinion.api.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.ByteRange;
import org.pinion.common.http.HttpDates;
import org.pinion.common.http.Preconditions;
import org.pinion.common.http.RangeSelection;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;

/**
 * A response with content, for conditional and range requests. Status and headers are held back until the first byte of the body, so
 * an error before that is not sent with the content's length or cached as immutable. For one thread.
 */
public final class ContentResponse {
    private final Download download;
    private final Exchange exchange;
    private final Preconditions conditions;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private int status = 200;
    private int malformedRangeStatus = 416;

    /**
     * Begins a response.
     *
     * @param etag the entity tag, with its quotes
     * @param modified the time for {@code Last-Modified}, in whole seconds; null if the content has none
     */
    public ContentResponse(Download download, String etag, String cacheControl, @Nullable Instant modified) {
        this.download = download;
        this.exchange = download.exchange();
        this.conditions = new Preconditions(exchange.request().headers(), etag, modified);
        header("Etag", etag).header("Cache-Control", cacheControl);
    }

    /** Sets a header, replacing an earlier value. */
    public ContentResponse header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Removes a header that was set before. */
    public ContentResponse removeHeader(String name) {
        headers.remove(name);
        return this;
    }

    /** Rejects a malformed {@code Range} header with this status instead of 416. */
    public ContentResponse rejectMalformedRangeWith(int errorStatus) {
        malformedRangeStatus = errorStatus;
        return this;
    }

    /**
     * Sends 304 if the client has the content already, and returns whether it did.
     *
     * @throws HttpStatusException 412 if the client demands other content
     */
    public boolean sendIfNotModified() throws IOException {
        if (conditions.failed()) {
            throw new HttpStatusException(412, "precondition failed: the content has the ETag " + conditions.etag());
        }
        Instant modified = conditions.modified();
        if (conditions.notModified()) {
            status = 304;
            applyHead();
            Exchanges.await(exchange.write(ByteBuffer.allocate(0)));
            return true;
        }
        if (modified != null) {
            header("Last-Modified", HttpDates.format(modified));
        }
        return false;
    }

    /** Names the download; {@code filename} and {@code download} in the query override the arguments. */
    public ContentResponse disposition(boolean attachment, String defaultName) {
        Exchange.Request request = exchange.request();
        String name = request.parameter("filename").isEmpty() ? defaultName : request.parameter("filename");
        String ascii = name.replaceAll("[^\\x20-\\x7e]|[\"\\\\]", "_");
        String encoded = UrlText.encode(name);
        String kind = attachment || request.parameter("download").equals("true") ? "attachment" : "inline";
        return header("Content-Disposition", kind + "; filename=\"" + ascii + "\"; filename*=UTF-8''" + encoded);
    }

    /**
     * Selects the part of the content that the client asks for, and sets status and headers for it.
     *
     * @throws HttpStatusException 416 if the range is malformed or begins after the content
     */
    public ByteRange selectRange(long size) {
        header("Accept-Ranges", "bytes");
        // Media players and caches ask for a range before they know that a file is empty.
        RangeSelection selection = size == 0 ? RangeSelection.whole(0) : conditions.selectRange(size);
        ByteRange range = selection.range();
        switch (selection.kind()) {
            case WHOLE -> status = 200;
            case PART -> {
                status = 206;
                header("Content-Range", range.toContentRange(size));
            }
            case UNSATISFIABLE -> throw invalidRange(416, size, "the content has only " + size + " bytes");
            case MALFORMED ->
                throw invalidRange(
                        malformedRangeStatus,
                        size,
                        "the Range header must be bytes=FIRST-LAST with FIRST at most LAST, bytes=FIRST- or bytes=-LENGTH");
        }
        header("Content-Length", Long.toString(range.length()));
        return range;
    }

    private HttpStatusException invalidRange(int errorStatus, long size, String reason) {
        if (errorStatus == 416) {
            exchange.header("Content-Range", "bytes */" + size);
        }
        return new HttpStatusException(errorStatus, "invalid range: " + reason);
    }

    /** Makes this an error page of the given size, to which no range applies. */
    public ContentResponse asError(int errorStatus, long size) {
        status = errorStatus;
        return header("Content-Length", Long.toString(size));
    }

    /** Sends the requested range of bytes that exist only in memory. */
    public void send(byte[] data) {
        send(ResponseBody.bytes(data, selectRange(data.length)));
    }

    /** Sends the requested range of a block. */
    public void sendBlock(BlockSource source, Cid cid) throws IOException {
        byte[] data = source.get(cid);
        send(download.block(source, cid, data, selectRange(data.length)));
    }

    /** Sends a body as {@link Download#send} does, or only the headers for HEAD. */
    public void send(ResponseBody body) {
        if (exchange.request().method().equals("HEAD")) {
            applyHead();
        } else {
            download.send(body, this::applyHead);
        }
    }

    private void applyHead() {
        exchange.status(status);
        headers.forEach(exchange::header);
    }
}
