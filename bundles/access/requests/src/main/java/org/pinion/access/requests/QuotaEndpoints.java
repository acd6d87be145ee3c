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
package org.pinion.access.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.json.model.requests.EndedRequests;
import org.pinion.json.model.requests.UserRequest;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.config.internal.ByteSize;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.text.ReportTexts;

/** The routes and commands for quotas, and for the requests of one user. */
final class QuotaEndpoints implements EndpointProvider {
    private static final String TAG = "access";

    /** Its simple name is that of the limits in this package. */
    private static final Class<org.pinion.json.model.requests.Quota> QUOTA = org.pinion.json.model.requests.Quota.class;

    private static final Parameter USER =
            Parameter.path("user", ApiSchema.USER, "A user's name, or * for the default quota");

    private final RequestServices services;
    private final RequestChanges changes;
    private final Quotas quotas;
    private final Part<Users> users;

    QuotaEndpoints(RequestServices services, RequestChanges changes) {
        this.services = services;
        this.changes = changes;
        quotas = services.quotas();
        users = services.parts().of(Users.class);
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<QuotaEndpoints>> declarations() {
        return List.of(
                Endpoint.get("Quotas", "/quotas", "Lists the quotas and the usage of users; a user sees only their own")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Documents.lines(QUOTA))
                        .command(EndpointCommand.of("quotas ls")
                                .example("{}", "shows how much each user has pinned")
                                .terminalColumn("USER", "user")
                                .terminalColumn("SIZE", "bytes:size")
                                .terminalColumn("TRASH", "trash_bytes:size")
                                .terminalColumn("MAX SIZE", "max_bytes:limit")
                                .terminalColumn("PINS", "pins")
                                .terminalColumn("MAX PINS", "max_pins:limit")
                                .terminalColumn("UNFINISHED", "unfinished")
                                .terminalColumn("MAX UNFINISHED", "max_unfinished:limit")
                                .shownAs("{message}"))
                        .jsonOf(QuotaEndpoints::list),
                Endpoint.get("Quota", "/quotas/{user}", "Shows the quota and the usage of a user")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(USER)
                        .response(Documents.json(QUOTA))
                        .command(EndpointCommand.of("quotas show", "user")
                                .example("{} alice", "shows the limits and the usage of alice")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.current(readable(call, call.text("user")))),
                Endpoint.post("SetQuota", "/quotas/{user}", "Sets limits for a user, or the default limits")
                        .tag(TAG)
                        .parameters(
                                USER,
                                limit(
                                        "bytes",
                                        "The total size of the user's pins, and as much again of their trash, such as 10GB"),
                                limit("pins", "The number of the user's pins"),
                                limit("unfinished", "The number of the user's pins without a complete copy"))
                        .response(Documents.json(QUOTA))
                        .command(EndpointCommand.of("quotas set", "user")
                                .describedAs("""
                                        The user * stands for the default. A limit that is left out keeps its value. Content that several \
                                        pins or versions share counts in full for each.
                                        An add needs room for all its bytes and one more pin. A pin by CID is accepted while one byte is \
                                        free, and fails later if it is too large; it then counts as a pin until the user unpins it.
                                        """)
                                .example("{} --bytes 50GB --pins 10000 alice", "limits alice")
                                .example("{} --bytes 10GB '*'", "sets the default for all users")
                                .shownAs("{message}"))
                        .jsonOf(QuotaEndpoints::set),
                Endpoint.delete(
                                "RemoveQuota",
                                "/quotas/{user}",
                                "Returns a user to the default quota, or removes the default")
                        .tag(TAG)
                        .parameters(USER)
                        .response(Documents.json(QUOTA))
                        .command(EndpointCommand.of("quotas rm", "user")
                                .example("{} alice", "applies the default limits to alice again")
                                .shownAs("{message}"))
                        .jsonOf(QuotaEndpoints::remove),
                Endpoint.get(
                                "Requests",
                                "/requests",
                                "Lists the pin requests of a user, newest first, or those for a CID")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(
                                Parameter.query("user", ApiSchema.USER, "Whose requests to list; by default your own"),
                                Parameter.query("cid", ApiSchema.CID, "List who has requested this CID"))
                        .response(Documents.lines(UserRequest.class))
                        .command(EndpointCommand.of("requests ls")
                                .example("{} --user alice", "lists what alice has pinned")
                                .column("ID", "id")
                                .column("USER", "user")
                                .column("CID", "cid")
                                .column("STATE", "state")
                                .column("NAME", "name"))
                        .jsonOf(QuotaEndpoints::requests),
                Endpoint.delete(
                                "EndRequests",
                                "/requests/{user}",
                                "Ends all pin requests of a user and all versions of their named pins, which unpins what nobody else wants")
                        .tag(TAG)
                        .permission(Permission.WRITE)
                        .parameters(Parameter.path("user", ApiSchema.USER, "A user's name"))
                        .response(Documents.json(EndedRequests.class))
                        .command(EndpointCommand.of("requests rm", "user")
                                .example("{} alice", "unpins everything that only alice wants")
                                .shownAs("{message}"))
                        .jsonOf(QuotaEndpoints::end));
    }

    private static Parameter limit(String name, String description) {
        return Parameter.query(name, ApiSchema.STRING, description + "; or unlimited, or default");
    }

    private static String readable(EndpointCall call, String user) {
        Caller caller = call.exchange().caller();
        if (!caller.seesAllPins() && !user.equals(caller.user())) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "you can read only your own quota and requests; ask for " + caller.user());
        }
        return user;
    }

    private Cursor<Document> list(EndpointCall call) {
        Caller caller = call.exchange().caller();
        if (!caller.seesAllPins()) {
            return Cursor.of(List.of(current(caller.user())));
        }
        List<String> names = new ArrayList<>(List.of(Quotas.EVERYBODY));
        names.addAll(quotas.users());
        return Cursor.of(names).map(user -> line(user, quotas.usage(user)));
    }

    private Document current(String user) {
        return line(user, quotas.currentUsage(user));
    }

    private Document set(EndpointCall call) {
        String user = call.text("user");
        if (Stream.of("bytes", "pins", "unfinished")
                .allMatch(name -> call.text(name).isEmpty())) {
            throw new IllegalArgumentException("name a limit to set: bytes, pins or unfinished");
        }
        Users known = users.now();
        boolean isLocal = !user.equals(Quotas.EVERYBODY) && !user.contains(":");
        if (isLocal && known != null && !known.exists(user)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "there is no user " + user + "; \"users ls\" lists them, and * names the default quota");
        }
        Quota old = quotas.own(user);
        quotas.set(
                user,
                new Quota(
                        parse(call, "bytes", old.bytes()),
                        parse(call, "pins", old.pins()),
                        parse(call, "unfinished", old.unfinished())));
        call.exchange().auditTarget(user);
        return line(user, quotas.usage(user));
    }

    private static long parse(EndpointCall call, String name, long old) {
        String text = call.text(name);
        boolean isSize = name.equals("bytes");
        return switch (text) {
            case "" -> old;
            case "unlimited" -> Quota.UNLIMITED;
            case "default" -> Quota.DEFAULT;
            default -> {
                if (isSize ? !ByteSize.isOne(text) : !text.matches("\\d{1,18}")) {
                    throw new IllegalArgumentException("parameter " + name + " invalid: \"" + text + "\" is not "
                            + (isSize ? "a size such as 10GB" : "a number from 0 up") + ", unlimited or default");
                }
                yield isSize ? ByteSize.parse(text) : Long.parseLong(text);
            }
        };
    }

    private Document remove(EndpointCall call) {
        String user = call.text("user");
        if (quotas.own(user).equals(Quota.INHERITED)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND, "no quota is set for " + user + "; \"quotas ls\" lists the quotas");
        }
        quotas.set(user, Quota.INHERITED);
        return line(user, quotas.usage(user));
    }

    private Document line(String user, Usage usage) {
        Quota quota = quotas.of(user);
        boolean isDefault = user.equals(Quotas.EVERYBODY);
        Optional<ObjectCount> objects = isDefault ? Optional.empty() : quotas.objectsOf(user);
        Optional<Long> trash = isDefault ? Optional.empty() : quotas.trashOf(user);
        return new org.pinion.json.model.requests.Quota(
                user,
                !quotas.own(user).equals(Quota.INHERITED),
                usage.allBytes(),
                quota.bytes(),
                usage.pins(),
                quota.pins(),
                usage.unfinished(),
                quota.unfinished(),
                (isDefault ? "* (default)" : user) + ": size "
                        + share(isDefault, usage.allBytes(), quota.bytes(), ReportTexts::size)
                        + trash.filter(bytes -> bytes > 0)
                                .map(bytes -> ", trash " + share(false, bytes, quota.bytes(), ReportTexts::size))
                                .orElse("")
                        + ", pins " + share(isDefault, usage.pins(), quota.pins(), Long::toString)
                        + ", unfinished " + share(isDefault, usage.unfinished(), quota.unfinished(), Long::toString)
                        + objects.filter(count -> count.objects() > 0)
                                .map(count -> ", objects " + count.objects())
                                .orElse(""),
                objects.map(ObjectCount::objects).orElse(null),
                objects.map(ObjectCount::bytes).orElse(null),
                trash.orElse(null));
    }

    private static String share(boolean onlyLimit, long used, long limit, LongFunction<String> format) {
        return (onlyLimit ? "" : format.apply(used) + " of ")
                + (limit == Quota.UNLIMITED ? "unlimited" : format.apply(limit));
    }

    private Cursor<UserRequest> requests(EndpointCall call) {
        Caller caller = call.exchange().caller();
        boolean byCid = !call.text("cid").isEmpty();
        boolean ownByDefault = caller.kind() == Caller.Kind.USER && !(byCid && caller.seesAllPins());
        String user = readable(call, call.text("user").isEmpty() && ownByDefault ? caller.user() : call.text("user"));
        if (byCid) {
            Cid cid = PinParameters.cid(call.text("cid"), "parameter cid invalid: ");
            return Cursor.of(services.records().of(cid))
                    .filter(request -> request.isVisible()
                            && (user.isEmpty() || request.user().equals(user)))
                    .map(this::describe);
        }
        if (user.isEmpty()) {
            throw new IllegalArgumentException(
                    "name a user or a CID; \"quotas ls\" lists the users that have requests");
        }
        services.indexer().refresh();
        return services.rows().newestFirst(user, Long.MAX_VALUE).map(this::describe);
    }

    private UserRequest describe(Request request) {
        long size = services.pins().size(request);
        return new UserRequest(
                request.id(),
                request.user(),
                request.cid(),
                request.pin().options().name(),
                request.createdAt(),
                request.pin().options().expireAt(),
                size,
                !request.holdsPin() ? "refused" : size < 0 ? "unfinished" : "complete",
                request.refusal());
    }

    private EndedRequests end(EndpointCall call) {
        String user = call.text("user");
        services.indexer().refreshExactly();
        long ended = 0;
        for (Request version : services.versions().of(user)) {
            ended += services.versions().unpin(user, version.cid(), false).size();
        }
        ended += new RequestSweeps(services, changes).end(user);
        return new EndedRequests(ended, "ended " + ReportTexts.count(ended, "request") + " of " + user);
    }
}
