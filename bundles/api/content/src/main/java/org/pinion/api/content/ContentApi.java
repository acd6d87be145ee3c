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
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.CarArchive;
import org.pinion.api.common.Download;
import org.pinion.api.common.Downloads;
import org.pinion.api.common.Exchanges;
import org.pinion.json.PlainJson;
import org.pinion.json.document.Documents;
import org.pinion.json.model.content.ContentEntry;
import org.pinion.json.model.content.ContentStat;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Parts;

/** The endpoints under {@code /content/} and {@code /resolve/}, and the query with which other peers read this peer's blocks. */
@Component(
        name = "org.pinion.api.content",
        service = EndpointProvider.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ContentApi implements EndpointProvider {
    /** Downloads begin on threads of their own, so that missing blocks cannot occupy those of the REST API. */
    static final int MAX_RUNNING = 64;

    private final Parts parts;
    private final Executors executors;
    private final BlockDownloads downloads;
    private final Downloads responses;
    private final ResolveEndpoints resolving;

    /** The services that reading needs are looked up by the first request. */
    @Activate
    public ContentApi(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        this.parts = new Parts(context);
        this.executors = executors;
        ContentServices services = ContentServices.of(secrets.peerId(), executors, parts);
        this.downloads = new BlockDownloads(services);
        BlockQueries.answer(services);
        ContentResolver resolver = new ReferenceResolver(downloads);
        parts.provide(ContentResolver.class, resolver);
        this.resolving = new ResolveEndpoints(resolver, services.contentNames());
        this.responses = new Downloads("api.content", MAX_RUNNING, executors);
    }

    /** Stops the running requests. */
    @Deactivate
    void close() {
        parts.close();
        responses.close();
        downloads.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return Stream.concat(
                        Declaration.bind(ResolveEndpoints.declarations(), resolving).stream(),
                        Declaration.bind(declarations(), this).stream())
                .toList();
    }

    static List<Declaration<ContentApi>> declarations() {
        Parameter filename = Parameter.query("filename", ApiSchema.STRING, "The name of the download");
        Parameter after = Parameter.query("after", ApiSchema.STRING, "Begin behind the entry of this name");
        return List.of(
                endpoint("ContentStat", "stat", "Describes a file or a directory")
                        .parameters(Parameter.query(
                                "sniff",
                                ApiSchema.BOOLEAN.with("default", true),
                                "Whether to report a file's media type, which may need its first bytes"))
                        .response(Documents.json(ContentStat.class))
                        .jsonOf(ContentApi::stat),
                endpoint("ContentList", "ls", "Lists a directory, or a folder of a bucket")
                        .longList()
                        .parameters(
                                after,
                                Parameter.query(
                                        "limit",
                                        ApiSchema.INTEGER.with("minimum", 0),
                                        "The greatest number of entries; 0 for all"))
                        .response(Documents.lines(ContentEntry.class))
                        .jsonOf(ContentApi::list),
                endpoint("ContentCat", "cat", "Reads a file, or a range of it")
                        .parameters(
                                Parameter.query("download", ApiSchema.BOOLEAN, "Send the file as an attachment"),
                                filename,
                                Parameter.header("Range", "One range of bytes, such as bytes=0-1023"))
                        .response(new Payload(InertResponses.BINARY, ApiSchema.BINARY))
                        .completedBy((self, builder) -> builder.raw(self.download(InertResponses::cat))),
                endpoint("ContentTar", "tar", "Downloads a file or a directory as a tar archive")
                        .parameters(filename)
                        .response(new Payload(InertResponses.TAR, ApiSchema.BINARY))
                        .completedBy(
                                (self, builder) -> builder.raw(self.download((download, read) -> InertResponses.tar(
                                        download,
                                        read,
                                        self.executors.clock().instant().getEpochSecond())))),
                endpoint("ContentTree", "tree", "Reads a page of a directory tree with its small files")
                        .parameters(after)
                        .response(new Payload(InertResponses.BINARY, ApiSchema.BINARY))
                        .completedBy((self, builder) -> builder.raw(self.download(
                                (download, read) -> InertResponses.tree(download, read, self.executors::nanoTime)))),
                endpoint("ContentCar", "car", "Downloads all blocks of a DAG as a CAR")
                        .parameters(filename)
                        .response(new Payload(CarArchive.MEDIA_TYPE, ApiSchema.BINARY))
                        .completedBy((self, builder) -> builder.raw(self.download(InertResponses::car))));
    }

    private static Endpoint.Builder endpoint(String name, String segment, String summary) {
        return Endpoint.get(name, "/content/" + segment, summary)
                .tag("content")
                .permission(Permission.READ)
                .callerScoped()
                .parameters(
                        ResolveEndpoints.PATH,
                        Parameter.query(
                                ContentRead.BLOCK_TIMEOUT,
                                ApiSchema.STRING.with("default", GoDuration.format(ContentRead.DEFAULT_BLOCK_TIMEOUT)),
                                "How long to search for each block, from 1s to 10m"));
    }

    private ContentStat stat(EndpointCall call) {
        Reservation memory = downloads.reserveLookup(call.exchange().caller());
        try (memory;
                ContentRead read = ContentRead.open(call.exchange(), downloads)) {
            NodeSummary summary = read.summary();
            String name = read.target().name();
            boolean typed = summary.type() == NodeSummary.Type.FILE && call.flag("sniff");
            return ContentStat.of(
                    summary.toEntry(name), read.target().path(), typed ? read.mediaType(name, summary.size()) : "");
        } catch (IOException | RuntimeException failure) {
            throw ContentRead.translate(failure);
        }
    }

    private Cursor<ContentEntry> list(EndpointCall call) {
        String after = call.text("after");
        long limit = call.integer("limit");
        Optional<ObjectReference> folder = new ReferenceResolver(downloads)
                .folder(call.text(ContentRead.PATH), call.exchange().caller());
        if (folder.isPresent()) {
            return folder.get().entries(after, limit);
        }
        try {
            return new DirectoryListing(
                    ContentRead.open(call.exchange(), downloads), after.isEmpty() ? null : after, limit);
        } catch (IOException | RuntimeException failure) {
            throw ContentRead.translate(failure);
        }
    }

    private interface Sender {
        void send(Download download, ContentRead read) throws IOException;
    }

    private Route.Handler download(Sender sender) {
        return exchange -> responses.serve(
                exchange,
                download -> sender.send(
                        download, ContentRead.forDownload(download, ContentRead.Terms.of(exchange), downloads)),
                failure -> fail(exchange, ContentRead.translate(failure)));
    }

    /** Once the response has begun, a thrown failure makes the server abort it, which every client notices. */
    private static void fail(Exchange exchange, ClusterException failure) throws IOException {
        if (exchange.isCommitted() || !(failure instanceof HttpStatusException refusal)) {
            throw failure;
        }
        byte[] json = PlainJson.line(PlainJson.object("code", refusal.status(), "message", refusal.getMessage()));
        exchange.status(refusal.status())
                .header("Content-Type", "application/json")
                .header("X-Content-Type-Options", "nosniff")
                .header("Content-Length", Integer.toString(json.length));
        Exchanges.await(exchange.write(ByteBuffer.wrap(json)));
    }
}
