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
package org.pinion.api.restapi;

import static org.pinion.spi.endpoint.ApiSchema.BOOLEAN;
import static org.pinion.spi.endpoint.ApiSchema.INTEGER;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.choice;
import static org.pinion.spi.endpoint.Parameter.query;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.ContentAdds;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.RecordWriter;
import org.pinion.json.document.Documents;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddQuery;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.PartSource;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.UploadLookups;
import org.pinion.toolkit.internal.VersionedAdder;

/** Adding content. The answer is written while the body is still read. */
final class AddRoutes {

    private static final int LINE_BYTES = 1024;
    private static final int MAX_BUFFERED_BYTES = 64 << 20;

    /** They declare no defaults, because generated clients would send them and so override the profile. */
    private static final List<Parameter> IMPORT_OPTIONS = List.of(
            query("profile", STRING, "An import profile of Kubo, which sets the defaults below (Pinion)"),
            query("layout", choice("balanced", "trickle"), "The layout of the DAG of a file"),
            query("chunker", STRING, "size-N, rabin, rabin-N, rabin-MIN-AVG-MAX or buzhash"),
            query("raw-leaves", BOOLEAN, "Leaves without a UnixFS wrapper; true with CID version 1"),
            query("cid-version", INTEGER, "0 or 1; 0 by default"),
            query("hash", STRING, "The hash function; sha2-256 by default"),
            query("hidden", BOOLEAN, "No effect, because the client selects the files"),
            query("recursive", BOOLEAN, "No effect, because the client selects the files"),
            query("wrap-with-directory", BOOLEAN, "Wraps everything in one directory"),
            query("progress", BOOLEAN, "Reports progress while a file is read"),
            query("stream-channels", BOOLEAN, "With false, the response is one JSON array"),
            query(
                    "format",
                    choice("unixfs", "car", "incremental"),
                    "The format of the parts; incremental goes with /add/lookup (Pinion)"),
            query("local", BOOLEAN, "Waits only for this peer to store the blocks"),
            query("no-pin", BOOLEAN, "Stores the blocks without pinning them"),
            query("nocopy", BOOLEAN, "Not supported: true is refused"),
            query("shard", BOOLEAN, "Splits the content into shards on several peers"),
            query("inline", BOOLEAN, "Inlines small blocks into their CIDs (Pinion)"),
            query("inline-limit", INTEGER, "The largest inlined block in bytes; 32 by default (Pinion)"),
            query("max-file-links", INTEGER, "The most links of a file node (Pinion)"),
            query("max-directory-links", INTEGER, "A directory with more entries becomes a HAMT (Pinion)"),
            query("max-hamt-fanout", INTEGER, "The width of a HAMT (Pinion)"),
            query("hamt-threshold", INTEGER, "The size in bytes from which a directory is a HAMT (Pinion)"),
            query("hamt-estimate", choice("links", "block", "disabled"), "How that size is measured (Pinion)"),
            query("empty-dirs", BOOLEAN, "With false, empty directories are omitted (Pinion)"),
            query("preserve-mode", BOOLEAN, "Keeps the file modes that the client sends (Pinion)"),
            query("preserve-mtime", BOOLEAN, "Keeps the modification times that the client sends (Pinion)"),
            query("file-mode", STRING, "One file mode for all entries (Pinion)"),
            query("mtime", INTEGER, "One modification time for all entries, in Unix seconds (Pinion)"),
            query("mtime-nsecs", INTEGER, "The nanoseconds of mtime (Pinion)"));

    private static final ApiSchema FILES = ApiSchema.OBJECT.field(
            "file",
            ApiSchema.arrayOf(ApiSchema.BINARY)
                    .describedAs("One part for each file, directory or link; its filename is its path"));

    private static final ApiSchema LOOKUP = ApiSchema.OBJECT
            .field(
                    "upload",
                    STRING.describedAs(
                            "A random ID under which the blocks that are found are protected from garbage collection; empty for a sample"))
            .field("peers", ApiSchema.arrayOf(STRING).describedAs("The IDs of the peers to ask; empty for all"))
            .field(
                    "blocks",
                    ApiSchema.arrayOf(STRING)
                            .describedAs(
                                    "At most " + BlockLookup.MAX_BLOCKS + " CIDs; an empty list ends the protection"))
            .optionalField(
                    "verify",
                    BOOLEAN.describedAs("Whether the peers read their copies instead of answering from their indexes"))
            .optionalField(
                    "subtrees",
                    BOOLEAN.describedAs("Whether a block may be reported as complete, with all blocks below it"));

    private final ContentAdds adds;
    private final Part<Adder> lookupProvider;
    private final Part<UploadLookups> lookups;

    private final Executors executors;
    private final StorageRoutes storage;

    AddRoutes(Parts parts, Executors executors, StorageRoutes storage) {
        this.storage = storage;
        adds = new ContentAdds(parts);
        lookupProvider = parts.of(Adder.class);
        lookups = parts.of(UploadLookups.class);

        this.executors = executors;
    }

    static List<Declaration<AddRoutes>> declarations() {
        return List.of(
                Endpoint.post("Add", "/add", "Adds and pins files, directories or a CAR file")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.ADD)
                        .callerScoped()
                        .parameters(IMPORT_OPTIONS)
                        .parameters(CommonParameters.PIN_OPTIONS)
                        .parameters(MergeParameters.ALL)
                        .parameters(VersionedAdd.PARAMETERS)
                        .parameters(WaitParameters.ALL)
                        .request(new Payload("multipart/form-data", FILES))
                        .response(Responses.ADDED_OUTPUT)
                        .rawOf(AddRoutes::add),
                Endpoint.post("AddLookup", "/add/lookup", "Tells which blocks of an upload the cluster has")
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .callerScoped()
                        .request(Payload.json(LOOKUP))
                        .response(Documents.json(FoundBlocks.class))
                        .jsonOf(AddRoutes::lookUp));
    }

    private FoundBlocks lookUp(EndpointCall call) throws IOException {
        // The adder is activated at its first use, and registers the lookups only then.
        lookupProvider.now();
        return lookups.get().lookUp(call.exchange().caller(), Documents.fromMap(call.body(), BlockLookup.class));
    }

    private CompletionStage<Void> add(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        AddLines lines = new AddLines(exchange);
        MultipartReader parts =
                new MultipartReader(lines.body(), request.header("content-type").orElse(""));
        AddParams params = AddQuery.read(request, executors.clock().instant());
        boolean streamed = PinParameters.bool(request, "stream-channels", true);
        PinMerge merge = MergeParameters.of(request);
        Duration wait = WaitParameters.timeout(exchange);
        if (wait != null && params.noPin()) {
            throw PinParameters.bad("parameter wait needs a pin, so it cannot go with no-pin=true");
        }
        VersionedAdder.Options versioned = VersionedAdd.options(request);
        PartSource source = new PartSource(parts);
        try {
            source.begin();
        } catch (IOException e) {
            throw PinParameters.bad(String.valueOf(e.getMessage()));
        }
        if (versioned != null) {
            return new VersionedAdd(exchange, executors, () -> begin(exchange))
                    .run(adds, parts, source, params, versioned);
        }
        AddRequest call = new AddRequest(exchange, params, merge);
        if (!streamed) {
            return collect(exchange, source, call, wait);
        }
        return wait == null
                ? stream(exchange, source, call, lines)
                : streamAndWait(exchange, source, call, lines, wait);
    }

    /** Runs one add, and reports the roots that a merge found in the pin set. */
    private final class AddRequest {
        private final Exchange exchange;
        private final AddParams params;
        private final @Nullable PinMerge merge;
        private @Nullable Cid alreadyPinned;

        /** Of the last root, which is pinned just before the last line is written. */
        private Map<String, String> replaced = Map.of();

        AddRequest(Exchange exchange, AddParams params, @Nullable PinMerge merge) {
            this.exchange = exchange;
            this.params = params;
            this.merge = merge;
        }

        Cid run(AddSource source, AddOutput output) throws IOException {
            var upload = new ContentAdds.Upload(exchange.caller(), source, params, output);
            Cid root;
            if (merge != null) {
                root = adds.merge(upload, merge, this::found);
            } else if (MergeParameters.wantsReport(exchange.request())) {
                root = adds.pin(upload, result -> replaced = result.replaced());
            } else {
                root = adds.pin(upload);
            }
            exchange.auditTarget(root.toString());
            WaitParameters.finishUpload(exchange);
            return root;
        }

        private void found(Cid root) {
            if (alreadyPinned == null && !exchange.isCommitted()) {
                exchange.header(MergeParameters.ALREADY_PINNED, "true");
            }
            alreadyPinned = root;
        }

        void write(JsonBuffer out, AddOutput.Added added) {
            boolean wasPinned = alreadyPinned != null && Objects.equals(alreadyPinned, added.cid());
            Map<String, @Nullable Object> fields = RecordWriter.fields(added);
            if (wasPinned) {
                fields.put("already_pinned", true);
            }
            if (!replaced.isEmpty()) {
                fields.put("replaced", new TreeMap<>(replaced));
            }
            out.json(fields);
        }
    }

    /** The status waits for the first line: most clients see no trailer, and would take a failure for a success. */
    private CompletionStage<Void> stream(Exchange exchange, PartSource source, AddRequest call, AddLines lines)
            throws IOException {
        try (lines) {
            call.run(source, added -> {
                begin(exchange);
                lines.add(out -> call.write(out, added));
            });
        }
        begin(exchange);
        return exchange.write(ByteBuffer.allocate(0));
    }

    /** Each line waits for its successor, and the last one until the pin is stored, so that a failed wait never ends with the root. */
    private CompletionStage<Void> streamAndWait(
            Exchange exchange, PartSource source, AddRequest call, AddLines lines, Duration timeout)
            throws IOException {
        JsonBuffer held = new JsonBuffer(LINE_BYTES);
        Cid root;
        try (lines) {
            root = call.run(source, added -> {
                if (held.size() > 0) {
                    begin(exchange);
                    lines.add(out -> out.append(held));
                    held.clear();
                }
                call.write(held, added);
            });
        }
        return storage.await(exchange, root, timeout, () -> begin(exchange)).thenCompose(stored -> {
            begin(exchange);
            return exchange.write(held.raw('\n').view());
        });
    }

    private static void begin(Exchange exchange) {
        if (!exchange.isCommitted()) {
            head(exchange).header("X-Chunked-Output", "1").announceTrailer(Replies.STREAM_ERROR);
        }
    }

    private static Exchange head(Exchange exchange) {
        return exchange.header("Content-Type", "application/json")
                .header("Cache-Control", "no-cache")
                .header("Connection", "close");
    }

    private CompletionStage<Void> collect(
            Exchange exchange, PartSource source, AddRequest call, @Nullable Duration wait) throws IOException {
        JsonBuffer all = new JsonBuffer(LINE_BYTES);
        AddOutput output = added -> {
            if (all.size() > MAX_BUFFERED_BYTES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "more than " + MAX_BUFFERED_BYTES + " bytes of output; use stream-channels=true");
            }
            all.raw(all.size() == 0 ? '[' : ',');
            call.write(all, added);
        };
        // The adder looks into the content when it has checked all parameters: what it refuses before that is the
        // client's mistake.
        AtomicBoolean begun = new AtomicBoolean();
        AddSource checked = () -> {
            begun.set(true);
            return source.next();
        };
        Cid root;
        try {
            root = call.run(checked, output);
        } catch (ClusterException e) {
            // what only shows while content is added is 500 here, as clients of the reference know it
            throw begun.get() && e.code() == ErrorCode.BAD_REQUEST
                    ? new ClusterException(ErrorCode.INTERNAL, String.valueOf(e.getMessage()), e)
                    : e;
        }
        all.raw(all.size() == 0 ? "null\n" : "]\n");
        head(exchange);
        return storage.respond(exchange, root, wait, all);
    }
}
