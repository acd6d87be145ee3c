package org.example.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.content.ContentReader;
import org.pinion.spi.content.ContentUpload;
import org.pinion.spi.content.ContentWriter;
import org.pinion.spi.content.FileResponse;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.ApiAuthenticator;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;

/** Stores and serves the files of one user, who has a token for this API alone. Listens while there is a section api.files. */
@Component(name = FileApi.PID, service = HttpApi.class, configurationPolicy = ConfigurationPolicy.REQUIRE)
public record FileApi(HttpSettings settings, Caller owner, Secrets secrets, ContentWriter writer, ContentReader reader)
        implements HttpApi {
    static final String PID = "org.pinion.api.files";
    private static final String TOKEN = "x-files-token";

    @Activate
    public FileApi(
            Map<String, Object> section,
            @Reference HttpSettingsReader http,
            @Reference Secrets secrets,
            @Reference ContentWriter writer,
            @Reference ContentReader reader) {
        this(
                http.read(PID, section),
                Caller.user(SectionValues.of(section).text("user"), Role.OWN, "files token"),
                secrets,
                writer,
                reader);
    }

    @Override
    public String name() {
        return "files";
    }

    @Override
    public List<Route> routes() {
        return List.of(
                new Route("AddFile", "POST", "/files", this::post),
                new Route("PutFile", "PUT", "/files/{name}", this::put),
                new Route("GetFile", "GET", "/files/{name}", this::get));
    }

    private CompletionStage<Void> post(Exchange exchange) throws IOException {
        return store(exchange, ContentUpload.file(exchange.body()));
    }

    private CompletionStage<Void> put(Exchange exchange) throws IOException {
        String name = exchange.request().variable("name");
        return store(
                exchange,
                ContentUpload.file(exchange.body()).name(name).replace().keep(2));
    }

    private CompletionStage<Void> store(Exchange exchange, ContentUpload.Builder upload) throws IOException {
        return writer.add(exchange, upload.cidVersion(1).build())
                .thenCompose(added -> respond(exchange, 201, added.cid().toString()));
    }

    private CompletionStage<Void> get(Exchange exchange) {
        return reader.send(exchange, FileResponse.of(exchange.request().variable("name")));
    }

    @Override
    public Optional<Part<ApiAuthenticator>> authenticator() {
        return Optional.of(Part.of(request -> request.header(TOKEN).map(this::check)));
    }

    private Caller check(String token) {
        String expected = secrets.value(PID, "token").orElse("");
        if (expected.isEmpty() || !MessageDigest.isEqual(token.getBytes(UTF_8), expected.getBytes(UTF_8))) {
            throw new ClusterException(ErrorCode.UNAUTHORIZED, "X-Files-Token differs from api.files.token");
        }
        return owner;
    }

    @Override
    public Set<String> secretParameters() {
        return Set.of(TOKEN);
    }

    @Override
    public Requirement requirement(Route route, Exchange.Request request) {
        return Requirement.scoped(route.method().equals("GET") ? Permission.READ : Permission.WRITE);
    }

    @Override
    public Optional<MemoryUse> memoryUse(Route route, Exchange.Request request) {
        return route.method().equals("GET") ? Optional.empty() : Optional.of(MemoryUse.UPLOAD);
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        respond(exchange, status, "error: " + message);
    }

    private static CompletionStage<Void> respond(Exchange exchange, int status, String line) {
        return exchange.status(status)
                .header("Content-Type", "text/plain; charset=utf-8")
                .write(UTF_8.encode(line + "\n"));
    }
}
