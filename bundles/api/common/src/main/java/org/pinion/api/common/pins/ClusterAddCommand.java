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
package org.pinion.api.common.pins;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddQuery;
import org.pinion.spi.adder.PartSource;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.HeaderValue;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kubo's {@code add}, run by the caller's adder of the cluster. The response is written while the body is still read. */
public final class ClusterAddCommand {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.common");
    private static final int MAX_BUFFERED_BYTES = 64 << 20;

    private final ContentAdds adds;
    private final InstantSource clock;
    private final Function<Exchange, Map<String, String>> importDefaults;
    private final BiFunction<Exchange, String, FilesFolder> toFiles;

    /**
     * Creates the command.
     *
     * @param importDefaults the IPFS node's import settings as parameters of the cluster, for the options that a request omits
     * @param toFiles opens the path of the option {@code to-files}, or throws a {@link ClusterException}
     */
    public ClusterAddCommand(
            Parts parts,
            InstantSource clock,
            Function<Exchange, Map<String, String>> importDefaults,
            BiFunction<Exchange, String, FilesFolder> toFiles) {
        adds = new ContentAdds(parts);
        this.clock = clock;
        this.importDefaults = importDefaults;
        this.toFiles = toFiles;
    }

    /** A place in the IPFS node's mutable file system. Its methods block. */
    public interface FilesFolder {
        /** Fails if the folder does not exist. It is called before anything is added. */
        void check();

        /** Links added content under a name. */
        void put(String name, Cid cid);
    }

    /**
     * The options of one request.
     *
     * @param silent whether only progress and failures are reported
     * @param cids how CIDs are written
     * @param files where the content is linked; null for nowhere
     */
    private record Options(
            AddParams params,
            boolean silent,
            CidText cids,
            @Nullable FilesFolder files) {}

    /** Whether a request asks for what only the IPFS node can do: to store nothing, or to refer to the node's own files. */
    public static boolean needsNode(Exchange.Request request) {
        return ClusterAddOptions.isNodes(request);
    }

    /** Options that write outside of the pin set, and so outside of quotas, are for administrators. */
    public static Requirement requirement(Exchange.Request request) {
        return ClusterAddOptions.writesOutsidePinset(request) ? Requirement.ADMIN : Requirement.scoped(Permission.ADD);
    }

    /** Adds the request's files. Blocks until they are stored and pinned. */
    public CompletionStage<Void> add(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        MultipartReader parts = parts(exchange);
        Options options;
        boolean stream;
        try {
            options = options(exchange);
            stream = PinParameters.bool(request, "stream-channels", true);
        } catch (ClusterException e) {
            return KuboReplies.error(exchange, 500, "error parsing options:" + e.getMessage());
        }
        FilesFolder files = options.files;
        if (files != null) {
            files.check();
        }
        PartSource source = new PartSource(parts);
        source.begin();
        exchange.header("Cache-Control", "no-cache").header("Connection", "close");
        return stream ? stream(exchange, source, options) : collect(exchange, source, options);
    }

    private static MultipartReader parts(Exchange exchange) throws IOException {
        String type = exchange.request().header("content-type").orElse("");
        try {
            return new MultipartReader(exchange.body(), type);
        } catch (ClusterException e) {
            String reason = HeaderValue.parse(type).value().startsWith("multipart/")
                    ? "no multipart boundary param in Content-Type"
                    : "request Content-Type isn't multipart/form-data";
            throw new ClusterException(ErrorCode.BAD_REQUEST, "error reading request: " + reason, e);
        }
    }

    private Options options(Exchange exchange) {
        Exchange.Request request = exchange.request();
        AddParams params =
                AddQuery.read(ClusterAddOptions.translated(request, importDefaults.apply(exchange)), clock.instant());
        FilesFolder files = null;
        if (request.query().containsKey("to-files")) {
            if (params.wrap()) {
                throw PinParameters.bad("wrap-with-directory and to-files options are not compatible");
            }
            files = toFiles.apply(exchange, request.parameter("to-files"));
        }
        return new Options(params, PinParameters.bool(request, "silent", false), CidText.of(request), files);
    }

    /** Later failures are reported in the trailer. */
    private CompletionStage<Void> stream(Exchange exchange, PartSource source, Options options) {
        if (!CallerPart.isOperator(exchange.caller())) {
            // Fails with status 503 while that can still be sent.
            adds.requireAvailable(exchange.caller());
        }
        exchange.header("X-Chunked-Output", "1").announceTrailer(KuboReplies.STREAM_ERROR);
        KuboReplies.await(exchange.write(ByteBuffer.allocate(0)));
        try {
            add(exchange, source, options, line -> KuboReplies.line(exchange, json(line, options.cids)));
        } catch (IOException | RuntimeException e) {
            ClusterException failure = ClusterException.of(e);
            LOG.warn("add failed: {}", failure.getMessage());
            exchange.trailer(KuboReplies.STREAM_ERROR, failure.getMessage());
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> collect(Exchange exchange, PartSource source, Options options) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        AddOutput output = line -> {
            if (all.size() > MAX_BUFFERED_BYTES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "more than " + MAX_BUFFERED_BYTES + " bytes of output; use stream-channels=true");
            }
            all.write(all.size() == 0 ? '[' : ',');
            all.writeBytes(PlainJson.bytes(json(line, options.cids)));
        };
        try {
            add(exchange, source, options, output);
        } catch (IOException | RuntimeException e) {
            // the REST API's form, as in the reference
            ClusterException failure = ClusterException.of(e);
            int status =
                    CallerPart.isOperator(exchange.caller()) ? 500 : KuboReplies.status(exchange.caller(), failure);
            return KuboReplies.document(
                    exchange, status, PlainJson.object("code", status, "message", failure.getMessage()));
        }
        all.writeBytes((all.size() == 0 ? "null\n" : "]\n").getBytes(StandardCharsets.US_ASCII));
        exchange.header("Content-Length", Integer.toString(all.size()));
        return exchange.write(ByteBuffer.wrap(all.toByteArray()));
    }

    /** Content is linked only when all of it is stored. */
    private void add(Exchange exchange, PartSource source, Options options, AddOutput output) throws IOException {
        FilesFolder files = options.files;
        Map<String, Cid> added = new LinkedHashMap<>();
        Cid root = adds.pin(new ContentAdds.Upload(exchange.caller(), source, options.params, line -> {
            if (files != null && line.cid() != null && line.name().indexOf('/') < 0) {
                added.put(line.name(), line.cid());
            }
            if (line.cid() == null || !options.silent) {
                output.added(line);
            }
        }));
        exchange.auditTarget(root.toString());
        if (files != null) {
            added.forEach(files::put);
        }
    }

    private static Object json(AddOutput.Added line, CidText cids) {
        Map<String, @Nullable Object> out = PlainJson.object("Name", line.name());
        if (line.cid() != null) {
            out.put("Hash", cids.of(line.cid()));
        }
        if (line.bytes() != 0) {
            out.put("Bytes", line.bytes());
        }
        if (line.size() != 0) {
            out.put("Size", Long.toUnsignedString(line.size()));
        }
        return out;
    }
}
