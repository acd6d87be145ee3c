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

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.http.Exchange;

/** One request to the gateway. For one thread. */
final class GatewayRequest {
    private static final String FOREVER = "public, max-age=29030400, immutable";
    private static final String WEEK = "public, max-age=604800, stale-while-revalidate=2678400";
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Pattern ADDRESS = Pattern.compile("(ip[fn]s)://([^/].*)");

    private final Exchange exchange;
    private final Exchange.Request request;
    private final Fetcher blocks;
    private final CarBlocks seen;
    private final UnixFsReader reader;
    private final long now;
    private final GatewayPath path;

    /** @param now seconds since 1970, for archives of files that tell no time */
    GatewayRequest(Exchange exchange, Fetcher blocks, long now) {
        this.now = now;
        this.exchange = exchange;
        this.request = exchange.request();
        this.blocks = blocks;
        this.seen = new CarBlocks(blocks);
        this.reader = new UnixFsReader(seen);
        this.path = new GatewayPath(request.path());
    }

    void answer() throws IOException {
        if (!request.parameter("uri").isEmpty() && request.path().matches("/ip[fn]s/")) {
            address(request.parameter("uri"));
            return;
        }
        path.parse(request.header("service-worker").orElse("").equals("script"));
        Format format = Format.of(request);
        location(format);
        if (format.kind() == Format.Kind.CAR) {
            seen.record();
        }
        Cid end = path.follow(seen);
        switch (format.kind()) {
            case RAW -> raw(end);
            case CAR -> car(end, format);
            case TAR -> tar(end);
            case DAG_JSON, DAG_CBOR, JSON, CBOR -> value(end, format.kind());
            case FILES -> files(end);
        }
    }

    /** Browsers that let this gateway open {@code ipfs://} send the whole address, see registerProtocolHandler. */
    private void address(String uri) throws IOException {
        Matcher parts = ADDRESS.matcher(uri);
        if (!parts.matches()) {
            throw new GatewayException(400, "uri query parameter scheme must be ipfs or ipns");
        }
        try {
            exchange.header("Location", new URI("/" + parts.group(1) + "/" + parts.group(2)).toASCIIString());
        } catch (URISyntaxException e) {
            throw new GatewayException(400, "uri query parameter: " + e.getMessage());
        }
        Reply.plain(exchange, 301, "Moved Permanently");
    }

    /** Where caches find a form that {@code Accept} chose: each has an address of its own. */
    private void location(Format format) {
        Map<String, String> accepted = format.accepted();
        if (accepted == null) {
            return;
        }
        String kind = format.kind().parameter();
        NavigableMap<String, String> query = new TreeMap<>();
        request.query().forEach((name, values) -> query.put(name, values.get(0)));
        query.put("format", kind);
        accepted.forEach((name, value) -> query.putIfAbsent(kind + "-" + name, value));
        List<String> pairs = new ArrayList<>();
        query.forEach((name, value) -> pairs.add(encoded(name) + "=" + encoded(value)));
        String target = request.rawTarget();
        int end = target.indexOf('?');
        exchange.header(
                "Content-Location", (end < 0 ? target : target.substring(0, end)) + "?" + String.join("&", pairs));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private void headers(String cacheControl, String etag, String contentType) {
        exchange.header("Cache-Control", cacheControl)
                .header("Etag", etag)
                .header("Content-Type", contentType)
                .header("X-Ipfs-Path", request.path().replaceAll("[\\r\\n]", " "))
                .header("X-Ipfs-Roots", String.join(",", NodeCommands.texts(path.roots())));
    }

    /** Whether the client has it already; then that is answered. */
    private boolean unchanged(String etag) throws IOException {
        String strong = etag.startsWith("W/") ? etag.substring(2) : etag;
        for (String known : request.header("if-none-match").orElse("").split(",")) {
            String text = known.strip();
            if (text.equals("*") || (text.startsWith("W/") ? text.substring(2) : text).equals(strong)) {
                exchange.status(304)
                        .header("Etag", etag)
                        .header("Cache-Control", etag.startsWith("\"DirIndex") ? WEEK : FOREVER);
                Reply.await(exchange.write(ByteBuffer.allocate(0)));
                return true;
            }
        }
        return false;
    }

    private boolean isHead() {
        return request.method().equals("HEAD");
    }

    private void raw(Cid cid) throws IOException {
        String etag = "\"" + cid + ".raw\"";
        if (unchanged(etag)) {
            return;
        }
        byte[] data = blocks.get(cid);
        headers(FOREVER, etag, "application/vnd.ipld.raw");
        disposition(true, cid + ".bin");
        exchange.header("X-Content-Type-Options", "nosniff");
        send(data);
    }

    private void car(Cid end, Format format) throws IOException {
        String etag = "W/\"" + end + ".car."
                + Integer.toHexString(Objects.hash(
                        path.names(), format.order(), format.dups(), format.scope(), format.from(), format.to()))
                + "\"";
        if (unchanged(etag)) {
            return;
        }
        blocks.get(end);
        headers(
                FOREVER,
                etag,
                Format.Kind.CAR.mediaType() + "; version=1; order=" + format.order() + "; dups="
                        + (format.dups() ? "y" : "n"));
        disposition(true, path.roots().get(0) + (path.names().isEmpty() ? "" : "_" + path.lastName()) + ".car");
        exchange.header("Accept-Ranges", "none").header("X-Content-Type-Options", "nosniff");
        if (!isHead()) {
            try (OutputStream out = new BufferedOutputStream(new Reply.Body(exchange), BUFFER_BYTES)) {
                seen.write(out, end, format);
            }
        }
    }

    private void tar(Cid cid) throws IOException {
        String etag = "W/\"" + cid + ".x-tar\"";
        if (unchanged(etag)) {
            return;
        }
        reader.stat(cid);
        headers(FOREVER, etag, Format.Kind.TAR.mediaType());
        disposition(true, cid + ".tar");
        exchange.header("X-Content-Type-Options", "nosniff");
        if (!isHead()) {
            try (OutputStream out = new BufferedOutputStream(new Reply.Body(exchange), BUFFER_BYTES)) {
                GetCommand.archive(reader, cid, cid.toString(), out, now);
            }
        }
    }

    /** A block of a codec that clients understand; none is converted, as in Kubo. */
    private void value(Cid cid, Format.Kind kind) throws IOException {
        Format.Kind own = Format.Kind.of(cid.codec());
        if (own == null && (kind == Format.Kind.JSON || kind == Format.Kind.CBOR)) {
            files(cid);
            return;
        }
        if (own == null || own.isJson() != kind.isJson()) {
            throw new GatewayException(
                    406, "block " + cid + " is no " + kind.parameter() + "; take it with format=raw and convert it");
        }
        String etag = "\"" + cid + "." + kind.parameter() + "\"";
        if (unchanged(etag)) {
            return;
        }
        byte[] data = blocks.get(cid);
        headers(FOREVER, etag, kind.mediaType());
        disposition(!kind.isJson(), cid + (kind.isJson() ? ".json" : ".cbor"));
        exchange.header("X-Content-Type-Options", "nosniff");
        send(data);
    }

    private void send(byte[] data) throws IOException {
        Range range = range(data.length);
        if (range != null && !isHead()) {
            Reply.await(exchange.write(ByteBuffer.wrap(data, (int) range.from(), (int) range.length())));
        }
    }

    private void files(Cid cid) throws IOException {
        Format.Kind value = Format.Kind.of(cid.codec());
        if (value != null) {
            value(cid, value);
            return;
        }
        if (cid.codec() != Cid.RAW && cid.codec() != Cid.DAG_PB) {
            block(cid);
            return;
        }
        UnixFsStat stat = reader.stat(cid);
        if (stat.isDirectory()) {
            directory(cid);
        } else if (stat.type() == UnixFsType.SYMLINK) {
            byte[] target = reader.symlinkTarget(cid).getBytes(StandardCharsets.UTF_8);
            headers(FOREVER, "\"" + cid + "\"", "inode/symlink");
            exchange.header("Content-Length", Integer.toString(target.length));
            if (!isHead()) {
                Reply.await(exchange.write(ByteBuffer.wrap(target)));
            }
        } else {
            file(cid, cid, stat.fileBytes(), path.lastName());
        }
    }

    /** A block of another codec, as it is. */
    private void block(Cid cid) throws IOException {
        byte[] data = blocks.get(cid);
        headers(FOREVER, "\"" + cid + "\"", "application/octet-stream");
        disposition(true, cid + ".bin");
        send(data);
    }

    /** @param shownAs what the path leads to: the file itself, or the folder whose page it is */
    private void file(Cid cid, Cid shownAs, long size, String name) throws IOException {
        String etag = "\"" + shownAs + "\"";
        if (unchanged(etag)) {
            return;
        }
        String shown = request.parameter("filename").isEmpty() ? name : request.parameter("filename");
        headers(FOREVER, etag, MediaTypes.of(shown, () -> reader.open(cid)));
        boolean download = request.parameter("download").equals("true");
        if (download || !request.parameter("filename").isEmpty()) {
            disposition(download, shown.isEmpty() ? cid.toString() : shown);
        }
        Range range = range(size);
        if (range != null && !isHead()) {
            try (OutputStream out = new BufferedOutputStream(new Reply.Body(exchange), BUFFER_BYTES)) {
                FileCommands.copy(reader, cid, range.from(), range.length(), out);
            }
        }
    }

    private void directory(Cid cid) throws IOException {
        String query = request.rawTarget().indexOf('?') < 0
                ? ""
                : request.rawTarget().substring(request.rawTarget().indexOf('?'));
        if (!path.endsWithSlash()) {
            String raw = request.rawTarget().substring(0, request.rawTarget().length() - query.length());
            exchange.header("Location", raw + "/" + query).header("X-Ipfs-Path", request.path());
            Reply.plain(exchange, 301, "Moved Permanently");
            return;
        }
        Cid index;
        try {
            index = reader.resolve(cid, "index.html");
        } catch (NoSuchEntryException none) {
            listing(cid);
            return;
        }
        UnixFsStat stat = reader.stat(index);
        if (stat.isDirectory()) {
            listing(cid);
        } else {
            file(index, cid, stat.fileBytes(), "index.html");
        }
    }

    private void listing(Cid cid) throws IOException {
        String etag = "\"DirIndex-pinion1_CID-" + cid + "\"";
        if (unchanged(etag)) {
            return;
        }
        headers(WEEK, etag, "text/html");
        exchange.header("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
        if (!isHead()) {
            try (OutputStream out = new BufferedOutputStream(new Reply.Body(exchange), BUFFER_BYTES)) {
                ListingPage.write(request.path(), cid, !path.names().isEmpty(), reader, out);
            }
        }
    }

    /** Names what is downloaded, as {@code filename} in the query says or else like that. */
    private void disposition(boolean attachment, String otherwise) {
        String name = request.parameter("filename").isEmpty() ? otherwise : request.parameter("filename");
        String plain = name.replaceAll("[^\\x20-\\x7e]|[\"\\\\]", "_");
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        exchange.header(
                "Content-Disposition",
                (attachment ? "attachment" : "inline") + "; filename=\"" + plain + "\"; filename*=UTF-8''" + encoded);
    }

    /** What is sent of the content. */
    private record Range(long from, long length) {}

    /** Answers a range request's headers; null if nothing of the content was asked for, which is answered. */
    private @Nullable Range range(long size) {
        exchange.header("Accept-Ranges", "bytes");
        ByteRange asked = ByteRange.parse(request.header("range").orElse(""), size);
        if (asked == null) {
            exchange.header("Content-Length", Long.toString(size));
            return new Range(0, size);
        }
        if (asked.length() <= 0) {
            exchange.status(416).header("Content-Range", "bytes */" + size).header("Content-Length", "0");
            return null;
        }
        exchange.status(206)
                .header(
                        "Content-Range",
                        "bytes " + asked.from() + "-" + (asked.from() + asked.length() - 1) + "/" + size)
                .header("Content-Length", Long.toString(asked.length()));
        return new Range(asked.from(), asked.length());
    }
}
