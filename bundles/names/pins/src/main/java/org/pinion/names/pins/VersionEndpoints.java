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
package org.pinion.names.pins;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.PinVersion;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.switching.HistoryDocuments;
import org.pinion.names.common.switching.SiteVersions;
import org.pinion.names.common.switching.SwitchLimiter;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.LinkedContent;
import org.pinion.toolkit.internal.SiteNames;
import org.pinion.toolkit.internal.VersionedAdder;
import org.pinion.toolkit.internal.VersionedName;
import org.pinion.toolkit.text.ReportTexts;

/** Lists, adds, rolls back and removes the versions of named pins. The name is in the query, because it may contain slashes. */
final class VersionEndpoints implements EndpointProvider {
    /** Each switch blocks a thread of the API while it waits. */
    private static final int MAX_SWITCHES = 32;

    private static final Parameter NAME =
            Parameter.query("name", ApiSchema.STRING.with("format", "pin-name"), "The name of the pin or the site");
    private static final Parameter USER = Parameter.query("user", ApiSchema.USER, "Whose name it is, if not your own");
    private static final Parameter OPERATOR =
            Parameter.query("operator", ApiSchema.BOOLEAN, "The name is the operator's, and no user's");
    private static final Parameter SITE =
            Parameter.query("site", ApiSchema.BOOLEAN, "It is the name of a site, even if a pin has it too");
    private static final Parameter WAIT = Parameter.query(
            "wait-timeout",
            ApiSchema.STRING.with("default", "30m"),
            "How long to wait for the copies; then the name stays as it was");

    private final Supplier<PinNamesModule> module;
    private final Part<SiteVersions> sites;

    private final SwitchLimiter switches = new SwitchLimiter(MAX_SWITCHES, "changes of names");

    VersionEndpoints(Supplier<PinNamesModule> module, Part<SiteVersions> sites) {
        this.sites = sites;
        this.module = module;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<VersionEndpoints>> declarations() {
        return List.of(listing(), adding(), rollingBack(), removing());
    }

    private static Declaration<VersionEndpoints> listing() {
        return scoped(
                        Endpoint.get("VersionList", "/versions", "Lists the versions of named pins, or of a site"),
                        Permission.READ)
                .parameters(NAME, Parameter.query("cid", ApiSchema.CID, "Only the versions with this content"), SITE)
                .response(Documents.lines(PinVersion.class))
                .command(EndpointCommand.of("versions ls", "name")
                        .describedAs("""
                                With a name, it also shows the last 10 released versions, and the runs that are pending or have failed. \
                                Any command reads a kept version as NAME@v2. Without a name, --site lists the kept versions of all sites.
                                """)
                        .example("{} nightly", "shows the history of a name, newest first")
                        .column("NAME", "name")
                        .column("VERSION", "version")
                        .column("STATE", "state")
                        .column("TIME", "time")
                        .column("CID", "cid")
                        .column("USER", "user")
                        .column("NOTE", "message"))
                .jsonOf(VersionEndpoints::list);
    }

    private static Declaration<VersionEndpoints> adding() {
        return scoped(
                        Endpoint.post(
                                "VersionAdd",
                                "/versions",
                                "Pins a CID, and makes it the live version of a name when it is stored"),
                        Permission.WRITE)
                .parameters(
                        Parameter.query("name", NAME.schema(), "The name of the pin")
                                .asRequired(),
                        Parameter.query("cid", ApiSchema.CID, "The content").asRequired(),
                        Parameter.query(
                                "keep",
                                ApiSchema.INTEGER.with("minimum", 1).with("maximum", VersionPolicy.MAX_KEEP),
                                "How many versions stay pinned, including the live one"),
                        Parameter.query(
                                "allow-empty",
                                ApiSchema.BOOLEAN,
                                "Let empty or much smaller content release the last good version"),
                        WAIT)
                .response(Documents.lines(PublishProgress.class))
                .command(EndpointCommand.of("versions add", "name", "cid")
                        .describedAs("""
                                This is add --replace for content that an IPFS node has already. The version gets the options of the live one, \
                                without its expiry.
                                """)
                        .example("{} nightly bafy…", "replaces the content of a name")
                        .shownAs("{message}"))
                .jsonOf(VersionEndpoints::add);
    }

    private static Declaration<VersionEndpoints> rollingBack() {
        return scoped(
                        Endpoint.post(
                                "VersionRollback",
                                "/versions/rollback",
                                "Switches the name of a pin or a site back to a kept version"),
                        Permission.WRITE)
                .parameters(
                        NAME.asRequired(),
                        Parameter.query(
                                "version",
                                ApiSchema.STRING,
                                "The version, such as v2, or its CID; by default the previous one"),
                        USER,
                        OPERATOR,
                        SITE,
                        WAIT)
                .response(Documents.lines(PublishProgress.class))
                .command(EndpointCommand.of("versions rollback", "name", "version")
                        .example("{} nightly", "makes the previous version live again")
                        .shownAs("{message}"))
                .jsonOf(VersionEndpoints::rollBack);
    }

    private static Declaration<VersionEndpoints> removing() {
        return scoped(
                        Endpoint.delete(
                                "VersionRemove",
                                "/versions",
                                "Releases the versions of a name, and leaves other owners their pins"),
                        Permission.WRITE)
                .parameters(
                        NAME.asRequired(),
                        Parameter.query("version", ApiSchema.STRING, "Only this version, such as v2, or this CID"),
                        USER,
                        OPERATOR,
                        SITE)
                .response(Documents.json(CommandResult.class))
                .command(EndpointCommand.of("versions rm", "name", "version")
                        .describedAs("Without a version, it takes a site offline, as \"names rm\" does.")
                        .example("{} nightly", "releases all versions")
                        .example("{} nightly v2", "releases one version")
                        .shownAs("{message}"))
                .jsonOf(VersionEndpoints::remove);
    }

    private static Endpoint.Builder scoped(Endpoint.Builder endpoint, Permission permission) {
        return endpoint.tag("Versions").permission(permission).callerScoped();
    }

    private List<PinVersion> list(EndpointCall call) {
        Caller caller = call.exchange().caller();
        NameStore store = module.get().store();
        Instant now = module.get().now();
        String text = call.text("name");
        String suffix = text.isEmpty() ? "" : VersionedName.digest(text);
        Cid cid = call.text("cid").isEmpty() ? null : cid(call);
        Stream<PinVersion> ofPins = call.flag("site")
                ? Stream.empty()
                : (caller.seesAllPins() ? store.all() : store.ofUser(caller.user()))
                        .stream()
                                .filter(history -> history.name().endsWith(suffix)
                                        && (cid == null || history.cids().contains(cid)))
                                .flatMap(history -> PinName.of(history).stream()
                                        .flatMap(
                                                name -> rows(history, name.text(), name.user(), now, !text.isEmpty())));
        Stream<PinVersion> ofSites = listedSites(call).stream()
                .flatMap(site -> rows(site, site.name(), SiteNames.owner(site.name()), now, !text.isEmpty()));
        Comparator<PinVersion> byName = Comparator.comparing(PinVersion::name).thenComparing(PinVersion::user);
        return Stream.concat(ofPins.sorted(byName), ofSites.sorted(byName))
                .filter(row -> cid == null || row.cid().equals(cid))
                .toList();
    }

    /** The lists of all names and of a CID have only pins. */
    private List<VersionHistory> listedSites(EndpointCall call) {
        Caller caller = call.exchange().caller();
        String text = call.text("name");
        if (call.flag("site")) {
            return sites.get().find(caller, text);
        }
        return text.isEmpty() ? List.of() : siteInPlaceOf(PinName.of(caller, text), caller);
    }

    /** The name of a pin comes first, also while only its history is left, so that a repeated removal does not reach a site. */
    private List<VersionHistory> siteInPlaceOf(PinName name, Caller caller) {
        SiteVersions service = sites.now();
        List<VersionHistory> found = service == null ? List.of() : service.find(caller, name.text());
        if (found.isEmpty()) {
            return found;
        }
        NameStore store = module.get().store();
        store.catchUp();
        return store.read(name.key()).isEmpty() ? found : List.of();
    }

    /** Whether a change is that of a site. */
    private boolean isSite(EndpointCall call) {
        boolean namesOwner = call.flag("operator") || !call.text("user").isEmpty();
        if (call.flag("site")) {
            if (namesOwner) {
                throw new IllegalArgumentException(
                        "the name of a site includes its user, as in blog@alice; leave out --user and --operator");
            }
            return true;
        }
        PinName name = changedName(call);
        return siteInPlaceOf(name, call.exchange().caller()).stream()
                .anyMatch(site -> !namesOwner || SiteNames.owner(site.name()).equals(name.user()));
    }

    private static Stream<PinVersion> rows(
            VersionHistory history, String name, String user, Instant now, boolean showsAll) {
        Set<Long> kept = history.keptVersions().stream()
                .map(NameVersion::sequence)
                .collect(Collectors.toCollection(HashSet::new));
        return HistoryDocuments.of(history, now).stream()
                .filter(row -> showsAll || kept.contains(row.sequence()))
                .map(row ->
                        new PinVersion(name, user, row.cid(), row.state(), row.time(), row.version(), row.message()));
    }

    private Cursor<PublishProgress> add(EndpointCall call) {
        Caller caller = call.exchange().caller();
        PinName name = PinName.of(caller, call.text("name"));
        Cid cid = cid(call);
        call.exchange().auditTarget(name.text() + " " + cid);
        new ReadGuard(module.get().parts()).require(caller, cid);
        var options = new VersionedAdder.Options(
                (int) call.integer("keep"), call.flag("allow-empty"), call.text("wait-timeout"), null);
        return start(call, name, options, run -> {
            PinOptions live =
                    run.present().stream().findFirst().map(Pin::options).orElse(PinOptions.NONE);
            run.begin(
                    Pin.of(
                            cid,
                            module.get()
                                    .terms()
                                    .check(
                                            caller,
                                            live.toBuilder()
                                                    .name(name.text())
                                                    .expireAt(null)
                                                    .build())),
                    false);
        });
    }

    private Cursor<PublishProgress> rollBack(EndpointCall call) {
        if (isSite(call)) {
            return sites.get().rollBack(call, call.text("version"));
        }
        PinName name = changedName(call);
        VersionHistory history = module.get().store().read(name.key());
        String label = call.text("version");
        NameVersion target = (label.isEmpty() ? history.previousKept() : chosen(history, label))
                .orElseThrow(() -> notFound(name, label.isEmpty() ? "earlier version" : "version " + label));
        NameVersion kept = history.keptVersions().stream()
                .filter(version -> version.cid().equals(target.cid()))
                .findFirst()
                .orElseThrow(() -> new HttpStatusException(
                        409,
                        name.quoted() + " has released "
                                + history.details(target).label()
                                + "; if the trash or another node has it, run \"versions add NAME " + target.cid()
                                + "\""));
        return start(
                call,
                name,
                new VersionedAdder.Options(0, true, call.text("wait-timeout"), null),
                run -> run.beginRollback(target, kept.policy().terms(), List.of()));
    }

    private Cursor<PublishProgress> start(
            EndpointCall call, PinName name, VersionedAdder.Options options, Consumer<Replacement> begin) {
        return switches.open(() -> {
            Replacement run = new Replacement(module.get(), call.exchange().caller(), name, options);
            begin.accept(run);
            call.exchange().onStop(run::cancel);
            return run;
        });
    }

    private CommandResult remove(EndpointCall call) {
        // "pin rm NAME" releases a plain pin in this way.
        if (isSite(call)
                && (call.flag("site")
                        || module.get().plainPins().named(changedName(call)).isEmpty())) {
            return sites.get().remove(call, call.text("version"));
        }
        PinNamesModule names = module.get();
        PinName name = changedName(call);
        String label = call.text("version");
        Cid only = label.isEmpty() ? null : contentOf(name, label);
        boolean isOwn = name.equals(PinName.of(call.exchange().caller(), name.text()));
        Set<Cid> ended = new LinkedHashSet<>(
                new VersionChanges(names).end(name, cid -> only == null || only.equals(cid), isOwn));
        // A plain pin goes only if its CID is given.
        if (only != null
                && !isLabel(label)
                && names.plainPins().named(name).stream()
                        .anyMatch(pin -> pin.cid().equals(only))) {
            names.plainPins().release(name, only);
            ended.add(only);
        }
        LinkedContent linked = names.parts().of(LinkedContent.class).now();
        int links = only == null || linked == null ? 0 : linked.endReleased(name.user(), name.text(), only);
        if (ended.isEmpty() && links > 0) {
            return new CommandResult(name.quoted() + " had released " + label + " already; this has ended "
                    + ReportTexts.count(links, "share link") + " to it");
        }
        if (ended.isEmpty()) {
            throw notFound(name, ("kept version " + label).strip());
        }
        return new CommandResult(name.quoted() + " has released "
                + ReportTexts.firstOf(ended.stream().map(Cid::toString).toList(), 3));
    }

    private Cid contentOf(PinName name, String label) {
        return isLabel(label)
                ? module.get()
                        .store()
                        .read(name.key())
                        .labelled(label)
                        .orElseThrow(() -> notFound(name, "version " + label))
                        .cid()
                : versionCid(label);
    }

    /** The caller's own name, or the one of somebody else that a manager has asked for. */
    private PinName changedName(EndpointCall call) {
        Caller caller = call.exchange().caller();
        module.get().terms().checkMayChange(caller);
        String user = call.text("user");
        if (call.flag("operator") && !user.isEmpty()) {
            throw new IllegalArgumentException("a name belongs to a user or to the operator; give only one of them");
        }
        PinName own = PinName.of(caller, call.text("name"));
        PinName name = call.flag("operator") || !user.isEmpty() ? new PinName(user, own.text()) : own;
        if (!name.equals(own) && !caller.role().includes(Role.MANAGE)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "changing the names of others needs the role manage; leave out --user and --operator");
        }
        call.exchange()
                .auditTarget(
                        (name.text() + " " + call.text("version")).strip() + (user.isEmpty() ? "" : " of " + user));
        return name;
    }

    private static Optional<NameVersion> chosen(VersionHistory history, String label) {
        if (isLabel(label)) {
            return history.labelled(label);
        }
        Cid cid = versionCid(label);
        return history.versions().stream()
                .filter(version -> version.cid().equals(cid))
                .findFirst();
    }

    private static boolean isLabel(String text) {
        return text.matches("v[0-9]+");
    }

    private static Cid versionCid(String text) {
        return PinParameters.cid(text, "the version is neither a number such as v2 nor a CID: ");
    }

    private static Cid cid(EndpointCall call) {
        return PinParameters.cid(call.text("cid"), "parameter cid invalid: ");
    }

    private static ClusterException notFound(PinName name, String what) {
        return new ClusterException(
                ErrorCode.NOT_FOUND,
                "the name " + name.quoted() + " of " + (name.user().isEmpty() ? "the operator" : name.user())
                        + " has no " + what
                        + "; \"versions ls\" lists the versions and their users, and --site chooses a site");
    }
}
