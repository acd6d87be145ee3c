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
package org.pinion.names.publisher.api;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.Name;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.SourceSequences;
import org.pinion.names.common.store.VersionDetails;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.switching.DurationParameters;
import org.pinion.names.common.switching.HistoryDocuments;
import org.pinion.names.common.switching.SwitchLimiter;
import org.pinion.names.common.switching.VersionSwitch;
import org.pinion.names.publisher.checking.ContentCheck;
import org.pinion.names.publisher.publishing.NamePublisher;
import org.pinion.names.publisher.publishing.Publication;
import org.pinion.names.publisher.publishing.PublishStart;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.SiteDomains;
import org.pinion.toolkit.internal.SiteLinks;

/** Lists, publishes, rolls back and removes the names of the cluster. */
public final class NameEndpoints implements EndpointProvider {
    private static final String WAIT_TIMEOUT = "wait-timeout";

    /** Each publish blocks a thread of the API while it waits. */
    private static final int MAX_PUBLISHES = 32;

    private static final Duration MAX_ELAPSED = Duration.ofDays(365);

    private static final Parameter WAIT = Parameter.query(
            WAIT_TIMEOUT,
            ApiSchema.STRING.with("default", "30m"),
            "How long to wait for the copies; then the name stays as it was");

    private static final ApiUrls.Location NO_LINK = new ApiUrls.Location("", "");

    private final NameRequests requests;
    private final NamePublisher publisher;
    private final VersionSwitch.Services switches;
    private final ContentCheck content;
    private final Part<ContentResolver> resolver;
    private final Part<SiteLinks> gateway;
    private final Part<SiteDomains> domains;
    private final Part<ApiUrls> urls;
    private final ReadGuard reads;
    private final Executors executors;
    private final SwitchLimiter publishes = new SwitchLimiter(MAX_PUBLISHES, "publishes");

    /** Serves nothing until it is registered. */
    public NameEndpoints(NameRequests requests, NamePublisher publisher, VersionSwitch.Services switches, Parts parts) {
        this.requests = requests;
        this.publisher = publisher;
        this.switches = switches;
        executors = switches.executors();
        content = new ContentCheck(parts, executors);
        resolver = parts.of(ContentResolver.class);
        gateway = parts.of(SiteLinks.class);
        domains = parts.of(SiteDomains.class);
        urls = parts.of(ApiUrls.class);
        reads = new ReadGuard(parts);
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<NameEndpoints>> declarations() {
        List<Declaration<NameEndpoints>> all = new ArrayList<>(reading());
        all.addAll(changing());
        return all;
    }

    private static List<Declaration<NameEndpoints>> reading() {
        return List.of(
                scoped(
                                Endpoint.get("NameList", "/names", "Lists the sites that the cluster publishes"),
                                Permission.READ)
                        .response(Documents.lines(Name.class))
                        .command(EndpointCommand.of("names ls")
                                .describedAs("""
A name such as blog@alice belongs to that user, who can leave out the ending. After \
"config set access.selfservice.names 5", each user with the role own can publish five of them.
""")
                                .example("{}", "lists the names with their addresses")
                                .column("NAME", "name")
                                .column("STATE", "state")
                                .column("PATH", "path")
                                .column("CID", "cid")
                                .column("UPDATED", "updated")
                                .column("VERSION", "version"))
                        .jsonOf(NameEndpoints::list),
                scoped(Endpoint.get("NameGet", "/names/{name}", "Shows a site"), Permission.READ)
                        .parameters(NameRequests.NAME)
                        .response(Documents.json(Name.class))
                        .command(EndpointCommand.of("names show", "name")
                                .example("{} blog", "shows its address, live version and options"))
                        .jsonOf(NameEndpoints::show),
                scoped(
                                Endpoint.get(
                                        "NameHistory",
                                        "/names/{name}/versions",
                                        "Lists the versions of a site, newest first"),
                                Permission.READ)
                        .parameters(NameRequests.NAME)
                        .response(Documents.lines(org.pinion.json.model.names.NameVersion.class))
                        .command(EndpointCommand.of("names history", "name")
                                .describedAs("""
                                        Shows the last 100 versions, and the failed publishes of the last week. Each switch, including a \
                                        rollback, gets the next number.
                                        """)
                                .example("{} blog", "shows who published which version")
                                .column("TIME", "time")
                                .column("STATE", "state")
                                .column("CID", "cid")
                                .column("VERSION", "version")
                                .column("BY", "author")
                                .column("NOTE", "message"))
                        .jsonOf(NameEndpoints::history));
    }

    private static List<Declaration<NameEndpoints>> changing() {
        return List.of(
                scoped(
                                Endpoint.post(
                                        "NamePublish",
                                        "/names/{name}/versions",
                                        "Pins a CID, and switches a name to it when it is replicated"),
                                Permission.ADD)
                        .parameters(
                                NameRequests.NAME,
                                Parameter.query("cid", ApiSchema.CID, "The content")
                                        .asRequired())
                        .parameters(NameRequests.POLICY)
                        .parameters(VersionMetadata.PARAMETERS)
                        .parameters(NameRequests.OPTIONS)
                        .parameters(
                                Parameter.query("no-check", ApiSchema.BOOLEAN, "Switch without checking the site"),
                                Parameter.query(
                                        "ttl", ApiSchema.STRING, "How long resolvers may cache the name, such as 1m"),
                                Parameter.query(
                                        "holder",
                                        ApiSchema.arrayOf(ApiSchema.PEER),
                                        "A peer that has the blocks already"),
                                Parameter.query(
                                        "elapsed",
                                        ApiSchema.STRING,
                                        "How long ago the upload began; a publish that began later is not replaced"),
                                Parameter.query(
                                        "seen",
                                        ApiSchema.INTEGER,
                                        "With elapsed: the sequence of the name at that time"),
                                WAIT)
                        .response(Documents.lines(PublishProgress.class))
                        .jsonOf(NameEndpoints::publish),
                scoped(
                                Endpoint.post(
                                        "NameRollback",
                                        "/names/{name}/rollback",
                                        "Switches a name back to an earlier version"),
                                Permission.ADD)
                        .parameters(
                                NameRequests.NAME,
                                Parameter.query(
                                        "cid",
                                        ApiSchema.REFERENCE,
                                        "The version, such as v2, or its content; by default the previous one"),
                                WAIT)
                        .response(Documents.lines(PublishProgress.class))
                        .jsonOf(NameEndpoints::rollBack),
                scoped(
                                Endpoint.delete(
                                        "NameRemove",
                                        "/names/{name}",
                                        "Stops publishing a site and releases its versions; its key stays"),
                                Permission.WRITE)
                        .parameters(NameRequests.NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("names rm", "name")
                                .describedAs("""
                                        Publishing again gives the same address. Other nodes resolve the last record until it expires. The \
                                        versions are unpinned unless they have another owner; to keep one, run "pin add CID" first.
                                        """)
                                .example("{} blog", "takes the site offline")
                                .shownAs("{message}"))
                        .jsonOf(NameEndpoints::remove));
    }

    private static Endpoint.Builder scoped(Endpoint.Builder endpoint, Permission permission) {
        return endpoint.tag(NameRequests.TAG).permission(permission).callerScoped();
    }

    private List<Name> list(EndpointCall call) {
        ApiUrls.Location found = locateGateway(call);
        return requests.store().all().stream()
                .filter(history -> !history.isFollow()
                        && NameDocuments.exists(history, now())
                        && call.exchange().caller().seesName(history.name()))
                .map(history -> describe(history, found))
                .toList();
    }

    private Name show(EndpointCall call) {
        VersionHistory history = requests.readable(call);
        if (!NameDocuments.exists(history, now())) {
            throw NamePublisher.unknown(history.name());
        }
        return describe(history, locateGateway(call));
    }

    private Name describe(VersionHistory history, ApiUrls.Location found) {
        if (history.live().isEmpty() || history.keys().isEmpty()) {
            return NameDocuments.name(history, now());
        }
        String key = history.keys().get(0).text();
        SiteDomains known = domains.now();
        return NameDocuments.name(
                history,
                now(),
                known == null ? List.of() : known.domains(history.name(), key),
                ownHost(history.name(), key).orElseGet(() -> found.url().isEmpty() ? "" : siteUrl(found.url(), key)));
    }

    private ApiUrls.Location locateGateway(EndpointCall call) {
        ApiUrls known = urls.now();
        return known == null ? NO_LINK : known.locate("gateway", call.exchange().request());
    }

    private Optional<String> ownHost(String name, String key) {
        SiteLinks hosts = gateway.now();
        return hosts == null ? Optional.empty() : hosts.link(name, key);
    }

    private List<? extends Document> history(EndpointCall call) {
        VersionHistory history = requests.readable(call);
        List<? extends Document> rows = HistoryDocuments.of(history, now());
        if (rows.isEmpty() && !NameDocuments.exists(history, now())) {
            throw NamePublisher.unknown(history.name());
        }
        return rows;
    }

    private Cursor<PublishProgress> publish(EndpointCall call) {
        VersionHistory history = requests.writable(call);
        reads.require(call.exchange().caller(), cid(call));
        PublishAttempt attempt = attempt(
                call,
                history,
                cid(call),
                NameRequests.withOptionsOf(call, requests.policyWithMetadata(call, history, call.text("ttl"))));
        List<PeerId> holders = call.texts("holder").stream().map(PeerId::parse).toList();
        NameOptions options = NameRequests.options(call, history.options());
        return start(
                call,
                new Publication.Request(
                        history.name(),
                        attempt,
                        OptionalLong.empty(),
                        holders,
                        options,
                        !call.flag("no-check"),
                        began(call, history)));
    }

    private PublishStart began(EndpointCall call, VersionHistory history) {
        String elapsed = call.text("elapsed");
        return elapsed.isEmpty()
                ? new PublishStart(now(), history.lastSequence())
                : new PublishStart(
                        now().minus(DurationParameters.read("elapsed", elapsed, Duration.ZERO, MAX_ELAPSED)),
                        call.integer("seen"));
    }

    private Cursor<PublishProgress> rollBack(EndpointCall call) {
        return rollBackTo(call, call.text("cid"));
    }

    Cursor<PublishProgress> rollBackTo(EndpointCall call, String label) {
        VersionHistory history = requests.writable(call);
        String name = history.name();
        NameVersion live = history.live().orElseThrow(() -> NamePublisher.unknown(name));
        boolean isChosen = !label.isEmpty();
        // The 404 has the spelling that NamePublisher.unknown explains.
        NameVersion target = (isChosen ? chosen(call, history, label) : history.previousKept())
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        name + " has no " + (isChosen ? "version " + label : "earlier version") + "; \"names history "
                                + name + "\" lists its versions"));
        if (!history.kept().contains(target.cid()) && !switches.pins().isPinned(target.cid())) {
            throw new HttpStatusException(
                    409,
                    "the version " + history.details(target).label() + " is no longer pinned, because " + name
                            + " keeps "
                            + live.policy().keep() + "; if the trash or another node has it, run \"publish "
                            + target.cid() + " --name " + name + "\"");
        }
        PublishAttempt attempt = attempt(
                call,
                history,
                target.cid(),
                live.policy()
                        .withInheritance(Inheritance.ALL)
                        .writtenBy(requests.store().hasCaughtUp()));
        return start(
                call,
                new Publication.Request(
                        name,
                        attempt,
                        OptionalLong.of(target.origin()),
                        List.of(),
                        history.options(),
                        /* inspects= */ false,
                        new PublishStart(now(), history.lastSequence())));
    }

    private Optional<NameVersion> chosen(EndpointCall call, VersionHistory history, String label) {
        if (!label.matches("v[0-9]+")) {
            Cid cid = ContentReferences.parseExplicit(label)
                    .flatMap(IpfsPath::bareCid)
                    .orElseGet(() -> resolver.get().cid(label, call.exchange().caller()));
            return withCid(history.versions(), cid);
        }
        return history.labelled(label);
    }

    private static Optional<NameVersion> withCid(List<NameVersion> versions, Cid cid) {
        return versions.stream().filter(version -> version.cid().equals(cid)).findFirst();
    }

    private static Cid cid(EndpointCall call) {
        return PinParameters.cid(call.text("cid"), "parameter cid invalid: ");
    }

    private PublishAttempt attempt(EndpointCall call, VersionHistory history, Cid cid, VersionPolicy policy) {
        Duration timeout = DurationParameters.waitTimeout(call.text(WAIT_TIMEOUT));
        Instant now = now();
        // A rollback must not move content from one quota to another.
        String owner =
                withCid(history.keptVersions(), cid).map(NameVersion::owner).orElseGet(() -> NameRequests.owner(call));
        return PublishAttempt.start(
                        executors.random(),
                        cid,
                        now,
                        now.plus(timeout),
                        requests.author(call.exchange().caller()),
                        policy,
                        SourceSequences.NONE)
                .ownedBy(owner);
    }

    private Cursor<PublishProgress> start(EndpointCall call, Publication.Request request) {
        call.exchange().auditTarget(request.name() + " " + request.attempt().cid());
        return publishes.open(() -> {
            VersionSwitch change = requests.withinLimits(
                    call.exchange().caller(),
                    request.name(),
                    new Publication(publisher, switches, content, request)::begin);
            call.exchange().onStop(change::cancel);
            return change.map(progress -> line(call, request, progress));
        });
    }

    private PublishProgress line(EndpointCall call, Publication.Request request, VersionSwitch.Progress progress) {
        String name = request.name();
        NameVersion version = progress.switched().orElse(null);
        StorageStatus copies = progress.copies();
        String advice =
                version == null || NameRequests.isSelfService(call.exchange().caller(), name)
                        ? ""
                        : publisher.keyAdvice(name);
        ApiUrls.Location link =
                version == null ? NO_LINK : link(name, call.exchange().request());
        String hint = version == null
                ? ""
                : ((overtaken(name, version) + progress.warning() + " " + advice).strip() + " " + link.advice())
                        .strip();
        String label = progress.switched()
                .map(NameVersion::details)
                .map(VersionDetails::label)
                .orElse(null);
        return new PublishProgress(
                name,
                request.attempt().cid(),
                version != null,
                copies.complete(),
                copies.required(),
                version == null
                        ? copies.toString()
                        : name + " points to " + version.path() + " (" + label + "), which has " + copies,
                version == null
                        ? null
                        : requests.store().get(name).keys().get(0).path(),
                version == null ? null : version.sequence(),
                hint.isEmpty() ? null : hint,
                label,
                link.url().isEmpty() ? null : link.url());
    }

    /** A warning if a concurrent publish has switched the name after this one; otherwise empty. */
    private String overtaken(String name, NameVersion version) {
        return requests.store()
                .get(name)
                .live()
                .filter(live -> !live.cid().equals(version.cid()))
                .map(live -> "Warning: a concurrent publish has overtaken this one, and " + name + " points to "
                        + live.path() + ". ")
                .orElse("");
    }

    /** The site's own host, or else its place at the gateway. There is advice only if the caller cannot open the link. */
    private ApiUrls.Location link(String name, Exchange.Request from) {
        String key = requests.store().get(name).keys().get(0).text();
        Optional<String> ownHost = ownHost(name, key);
        if (ownHost.isPresent()) {
            return new ApiUrls.Location(ownHost.get(), "");
        }
        ApiUrls known = urls.now();
        ApiUrls.Location found = known == null ? NO_LINK : known.locate("gateway", from);
        if (found.url().isEmpty()) {
            return NO_LINK;
        }
        boolean isOutOfReach = ApiUrls.isLoopback(found.url())
                && !ApiUrls.isLoopback(from.header("host").orElse("localhost"));
        return new ApiUrls.Location(siteUrl(found.url(), key), isOutOfReach ? found.advice() : "");
    }

    /** Below the name localhost a site gets an origin of its own, where absolute paths and its options work. */
    private static String siteUrl(String gateway, String key) {
        return gateway.matches("https?://localhost(:[0-9]+)?")
                ? gateway.replace("//", "//" + key + ".ipns.") + "/"
                : gateway + "/ipns/" + key + "/";
    }

    CommandResult release(EndpointCall call, String label) {
        VersionHistory history = requests.writable(call);
        String name = history.name();
        call.exchange().auditTarget(name + " " + label);
        Cid cid = chosen(call, history, label)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        name + " has no version " + label + "; \"versions ls " + name + "\" lists its versions"))
                .cid();
        publisher.release(name, cid);
        switches.pins().reconcile(cid);
        return new CommandResult(name + " has released " + cid);
    }

    CommandResult remove(EndpointCall call) {
        String name = requests.writable(call).name();
        publisher.remove(name);
        return new CommandResult(
                name + " was removed and its versions are released; publishing it again gives the same address");
    }

    private Instant now() {
        return executors.clock().instant();
    }
}
