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
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.ContentResponse;
import org.pinion.api.common.Download;
import org.pinion.api.common.MediaTypes;
import org.pinion.api.common.ResponseBody;
import org.pinion.api.common.TarArchive;
import org.pinion.common.http.ByteRange;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.SiteFiles;
import org.pinion.common.site.SiteUrl;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.names.SiteOptions;

/** One request for content: resolves its path, chooses the representation and sends it. For one thread. */
final class GatewayRequest {
    /** Part of the ETag of generated pages; change it with their markup. */
    private static final String PAGE_VERSION = "pinion3";

    /** The end of the year 9999; HTTP dates cannot express later times. */
    private static final long LATEST_SECONDS = 253_402_300_799L;

    private final Download download;
    private final Exchange exchange;
    private final Exchange.Request request;
    private final Target target;
    private final SiteRoot root;
    private final GatewayPath path;
    private final ResponseFormat format;
    private final ContentReads reads;
    private final BlockSource blocks;
    private final UnixFsReader reader;
    private final ContentLookup lookup;

    /** What is served: the request's path, or the one that a rule of {@code _redirects} puts in its place. */
    private List<String> names;

    private ResolvedPath resolved;
    private int status = 200;
    private Map<String, String> siteHeaders = Map.of();

    /**
     * What a request asks for.
     *
     * @param now seconds since 1970, for archives of files without a modification time
     */
    record Target(RequestHost host, Mount mount, GatewayPath path, SiteRoot root, ResponseFormat format, long now) {}

    GatewayRequest(Download download, Target target, ContentReads reads) {
        this.download = download;
        this.exchange = download.exchange();
        this.request = exchange.request();
        this.target = target;
        this.root = target.root();
        this.path = target.path();
        this.format = target.format();
        this.reads = reads;
        this.blocks = reads.blocks();
        this.reader = new UnixFsReader(blocks);
        this.lookup = new ContentLookup(root, reads);
        this.names = path.names();
        this.resolved = new ResolvedPath(List.of(root.path().root()), List.of());
    }

    void answer() throws IOException {
        if (!target.mount().isLink()) {
            contentLocation(exchange, format);
        }
        try {
            switch (format.kind()) {
                case RAW -> raw(resolve());
                case CAR -> car();
                case TAR -> tar(resolve());
                case DAG_JSON, DAG_CBOR -> value(resolve(), format.kind());
                case JSON, CBOR, FILES -> forBrowser();
                case IPNS_RECORD -> throw new IllegalStateException("a record is not content");
            }
        } catch (NoSuchEntryException e) {
            throw new HttpStatusException(404, "failed to resolve " + path.text() + ": " + e.getMessage());
        }
    }

    private Cid resolve() throws IOException {
        resolved = lookup.find(names);
        return resolved.target();
    }

    private SiteUrl url() {
        boolean hasSlash =
                !path.names().isEmpty() && GatewayRedirects.rawPath(request).endsWith("/");
        String query = GatewayRedirects.rawQuery(request);
        return new SiteUrl(
                target.host().origin(target.host().name()),
                "/" + String.join("/", path.names()) + (hasSlash ? "/" : ""),
                query.isEmpty() ? "" : query.substring(1));
    }

    private void forBrowser() throws IOException {
        SiteOptions options = root.options();
        if (options != null && target.mount().isIsolated()) {
            SiteRouter router = new SiteRouter(lookup, options, new SiteResponses());
            siteHeaders = router.headers(url());
            router.answer(url());
            return;
        }
        Cid end;
        try {
            end = resolve();
        } catch (NoSuchEntryException missing) {
            // On the path gateway, a rule could redirect to any other site of the same origin.
            RedirectRules.Match rule = target.mount().isIsolated() ? lookup.redirect(url()) : null;
            if (rule == null) {
                throw missing;
            }
            apply(rule);
            return;
        }
        inRequestedFormat(end);
    }

    private void inRequestedFormat(Cid end) throws IOException {
        if (format.kind() == ResponseFormat.Kind.FILES) {
            byCodec(end);
        } else {
            value(end, format.kind());
        }
    }

    private void apply(RedirectRules.Match rule) throws IOException {
        if (rule.isRedirect()) {
            limitCachingOfRedirect();
            GatewayRedirects.byRule(exchange, rule);
            return;
        }
        if (!rule.isLocal()) {
            throw new HttpStatusException(
                    500, "a rule of _redirects with status " + rule.status() + " must lead to a path of the same site");
        }
        names = IpfsPath.split(rule.path());
        status = rule.status();
        Cid end = resolve();
        boolean isDirectory = lookup.stat(end).isDirectory();
        Cid page = isDirectory ? lookup.index(names) : end;
        if (page == null) {
            throw new HttpStatusException(404, "a rule of _redirects leads to a directory without index.html");
        }
        file(page, end, isDirectory ? "index.html" : lastName());
    }

    /** Browsers keep a permanent redirect for good otherwise, although the next version of the site may differ. */
    private void limitCachingOfRedirect() {
        if (root.ttl() != null) {
            exchange.header("Cache-Control", root.caching());
        }
    }

    private String lastName() {
        return names.isEmpty() ? target.mount().label() : names.get(names.size() - 1);
    }

    /** Gives a format that {@code Accept} selected a URL of its own, under which caches can store it. */
    static void contentLocation(Exchange exchange, ResponseFormat format) {
        Exchange.Request request = exchange.request();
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
        exchange.header("Content-Location", GatewayRedirects.rawPath(request) + "?" + String.join("&", pairs));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private ContentResponse response(String etag, String cacheControl, @Nullable Instant modified) {
        ContentResponse response = new ContentResponse(download, etag, cacheControl, modified)
                // Kubo responds with this status.
                .rejectMalformedRangeWith(400);
        siteHeaders.forEach(response::header);
        return response.header("Cache-Control", cacheControl)
                .header("X-Ipfs-Path", path.text().replace('\r', ' ').replace('\n', ' '))
                .header(
                        "X-Ipfs-Roots",
                        resolved.blocks().stream().map(Cid::toString).collect(Collectors.joining(",")));
    }

    private ContentResponse response(String etag) {
        return response(etag, root.caching(), null);
    }

    private static ContentResponse typed(ContentResponse response, ResponseFormat.Kind kind) {
        return response.header("Content-Type", kind.mediaType()).header("X-Content-Type-Options", "nosniff");
    }

    private void raw(Cid cid) throws IOException {
        ContentResponse response = response("\"" + cid + ".raw\"");
        if (!response.sendIfNotModified()) {
            typed(response, ResponseFormat.Kind.RAW)
                    .disposition(true, cid + ".bin")
                    .sendBlock(reads.linked(), cid);
        }
    }

    private void car() throws IOException {
        // A CAR includes the blocks of its path, so it has to read them.
        CarExport export = new CarExport(format.scope().equals("all") ? blocks : reads.linked(), download::firstVisits);
        resolved = lookup.walk(names, export::readPathBlock);
        Cid end = resolved.target();
        ContentResponse response = response("W/\"" + end + ".car."
                + Integer.toHexString(Objects.hash(
                        path.names(), format.order(), format.dups(), format.scope(), format.from(), format.to()))
                + "\"");
        if (response.sendIfNotModified()) {
            return;
        }
        blocks.get(end);
        String parameters = "; version=1; order=" + format.order() + "; dups=" + (format.dups() ? "y" : "n");
        typed(response, ResponseFormat.Kind.CAR)
                .header("Content-Type", ResponseFormat.Kind.CAR.mediaType() + parameters)
                .header("Accept-Ranges", "none")
                .disposition(true, resolved.blocks().get(0) + (names.isEmpty() ? "" : "_" + lastName()) + ".car")
                .send(ResponseBody.archive(
                        out -> export.open(out, end, format, source -> lookup.forArchive(source, names, end))));
    }

    private void tar(Cid cid) throws IOException {
        ContentResponse response = response("W/\"" + cid + ".x-tar\"");
        if (response.sendIfNotModified()) {
            return;
        }
        reader.stat(cid);
        typed(response, ResponseFormat.Kind.TAR)
                .disposition(true, cid + ".tar")
                .send(TarArchive.of(
                        new UnixFsReader(lookup.forArchive(blocks, names, cid)), cid, cid.toString(), target.now()));
    }

    /** A block of JSON or CBOR. None is converted to another codec, as in Kubo (IPIP-524). */
    private void value(Cid cid, ResponseFormat.Kind kind) throws IOException {
        ResponseFormat.Kind own = ResponseFormat.Kind.of(cid.codec());
        boolean plain = kind == ResponseFormat.Kind.JSON || kind == ResponseFormat.Kind.CBOR;
        if (own == null && plain) {
            byCodec(cid);
            return;
        }
        refuseValueInsideBlock();
        if (own == null || (plain ? own.isJson() != kind.isJson() : own != kind)) {
            throw new HttpStatusException(
                    plain ? 400 : 406,
                    "block " + cid + " is not " + kind.parameter() + "; fetch it with format=raw and convert it");
        }
        ContentResponse response = response("\"" + cid + "." + kind.parameter() + "\"");
        if (!response.sendIfNotModified()) {
            typed(response, kind)
                    .disposition(!kind.isJson(), cid + (kind.isJson() ? ".json" : ".cbor"))
                    .sendBlock(reads.linked(), cid);
        }
    }

    private void refuseValueInsideBlock() {
        if (!resolved.remainder().isEmpty()) {
            throw new HttpStatusException(
                    501,
                    path.text() + " ends inside a block: reading IPLD Kinds other than Links (CBOR Tag 42) is not"
                            + " implemented; fetch the whole block");
        }
    }

    /** What a block is served as when the request names no format. */
    private void byCodec(Cid cid) throws IOException {
        ResponseFormat.Kind own = ResponseFormat.Kind.of(cid.codec());
        boolean hasPage = (own == ResponseFormat.Kind.DAG_JSON || own == ResponseFormat.Kind.DAG_CBOR) && !isDownload();
        if (hasPage) {
            // One URL gives browsers a page and other clients the block, so caches must keep the two apart.
            exchange.header("Vary", "Accept");
        }
        if (hasPage && request.header("accept").orElse("").contains(MediaTypes.HTML)) {
            dagPage(cid);
        } else if (own != null) {
            value(cid, own);
        } else if (cid.codec() != Cid.RAW && cid.codec() != Cid.DAG_PB) {
            bytes(cid, "application/octet-stream", blocks.get(cid));
        } else {
            UnixFsStat stat = lookup.stat(cid);
            if (stat.isDirectory()) {
                directory(cid);
            } else if (stat.type() == UnixFsType.SYMLINK) {
                bytes(cid, "inode/symlink", reader.symlinkBytes(cid));
            } else {
                file(cid, cid, lastName());
            }
        }
    }

    private boolean isDownload() {
        return request.parameter("download").equals("true");
    }

    /** Adds {@code Content-Disposition} if the query asks for a download or a name. */
    private ContentResponse named(ContentResponse response, String name) {
        return isDownload() || !request.parameter("filename").isEmpty() ? response.disposition(false, name) : response;
    }

    private void bytes(Cid cid, String type, byte[] data) throws IOException {
        ContentResponse response = response("\"" + cid + "\"");
        if (!response.sendIfNotModified()) {
            named(response, cid + ".bin").header("Content-Type", type).send(data);
        }
    }

    /** @param shownAs what the path leads to: the file itself, or the directory whose index it is */
    private void file(Cid cid, Cid shownAs, String name) throws IOException {
        UnixFsStat stat = lookup.stat(cid);
        UnixFsNode.Mtime mtime = stat.mtime();
        // A name can be rolled back to an older file, which If-Modified-Since would take for unchanged.
        long seconds = mtime == null || root.ttl() != null ? 0 : mtime.seconds();
        String type = siteHeaders.getOrDefault(
                "Content-Type",
                MediaTypes.ofName(request.parameter("filename").isEmpty() ? name : request.parameter("filename")));
        String caching = siteHeaders.getOrDefault("Cache-Control", root.caching());
        boolean varies = root.options() != null
                && status == 200
                && SiteCompression.suits(type, stat.fileBytes())
                && !caching.contains("no-transform");
        boolean compresses = varies && SiteCompression.isAccepted(request);
        // The tag is weak, because peers with other versions of zlib send other bytes.
        ContentResponse response = response(
                compresses ? "W/\"" + shownAs + ".gzip\"" : "\"" + shownAs + "\"",
                status != 200 && root.options() != null ? "no-store" : caching,
                seconds > 0 && seconds <= LATEST_SECONDS ? Instant.ofEpochSecond(seconds) : null);
        if (varies) {
            response.header(
                    "Vary",
                    "Accept-Encoding" + (siteHeaders.containsKey("Vary") ? ", " + siteHeaders.get("Vary") : ""));
        }
        ByteRange range = new ByteRange(0, stat.fileBytes());
        if (status != 200) {
            response.asError(status, stat.fileBytes());
        } else if (response.sendIfNotModified()) {
            return;
        } else if (compresses) {
            response.header("Content-Encoding", "gzip");
        } else {
            range = response.selectRange(stat.fileBytes());
        }
        if (type == null) {
            type = new FileHeadReader(blocks, reads.local(), reads.cache()).sniff(cid, stat.fileBytes(), range);
        }
        if (type != null) {
            response.header("Content-Type", type);
        }
        ResponseBody content = ResponseBody.file(reader, cid, range);
        named(response, name.isEmpty() ? cid.toString() : name)
                .send(compresses ? SiteCompression.compress(content) : content);
    }

    private boolean redirectedToTrailingSlash() throws IOException {
        boolean missing = !GatewayRedirects.rawPath(request).endsWith("/") && !GatewayHandler.isCacheProbe(request);
        if (missing && target.mount().isLink()) {
            GatewayRedirects.toFolder(exchange);
        } else if (missing) {
            limitCachingOfRedirect();
            GatewayRedirects.toggleTrailingSlash(exchange, path);
        }
        return missing;
    }

    private void directory(Cid cid) throws IOException {
        if (redirectedToTrailingSlash()) {
            return;
        }
        Cid index = lookup.index(names);
        if (index != null) {
            file(index, cid, "index.html");
        } else {
            UnixFsReader entries = new UnixFsReader(reads.linked());
            page("DirIndex", cid, out -> new ListingPage(target.mount(), path).open(cid, entries, out));
        }
    }

    private void dagPage(Cid cid) throws IOException {
        refuseValueInsideBlock();
        byte[] data = reads.linked().get(cid);
        if (!redirectedToTrailingSlash()) {
            page(
                    "DagIndex",
                    cid,
                    out -> StepwiseTask.of(() -> new DagPage(target.mount())
                            .write(path.text(), cid, CodecRegistry.require(cid.codec()), data, out)));
        }
    }

    private void page(String kind, Cid cid, ResponseBody.Generator content) throws IOException {
        ContentResponse response =
                response("\"" + kind + "-" + PAGE_VERSION + "_CID-" + cid + "\"", root.pageCaching(), null);
        if (!response.sendIfNotModified()) {
            response.header("Content-Type", MediaTypes.HTML)
                    .header("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
                    .send(ResponseBody.page(content));
        }
    }

    private final class SiteResponses implements SiteRouter.Responses {
        @Override
        public void page(SiteFiles.Entry page, int code) throws IOException {
            status = code;
            resolved = lookup.pathTo(page);
            names = page.paths().get(0);
            if (MediaTypes.ofName(lastName()) == null) {
                names = page.realPath();
            }
            // The ETag is the file's own: an index that is a link can change while its directory does not.
            file(page.cid(), page.cid(), lastName());
        }

        @Override
        public void redirect(RedirectRules.Match rule) throws IOException {
            // A rule can depend on the scheme, and any client can send this header.
            exchange.header("Vary", "X-Forwarded-Proto");
            apply(rule);
        }

        @Override
        public void toggleTrailingSlash() throws IOException {
            limitCachingOfRedirect();
            GatewayRedirects.toggleTrailingSlash(exchange, path);
        }

        @Override
        public void plain(List<String> realPath) throws IOException {
            names = realPath;
            inRequestedFormat(resolve());
        }
    }
}
