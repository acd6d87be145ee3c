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
package org.pinion.access.links;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.links.NewShareLink;
import org.pinion.json.model.links.ShareLink;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.RevocationResult;
import org.pinion.toolkit.job.internal.Dormant;

/** Creates, lists, renews and revokes share links. Every role may, because a user shares only their own content. */
final class LinkEndpoints {
    private static final String EXPIRE_IN = "expire-in";
    private static final Parameter ID = Parameter.path(
            "id",
            ApiSchema.STRING.with("format", "share"),
            "The link's ID, which is also the 16 characters after pinionlink_");

    private final Dormant<LinksModule> module;

    LinkEndpoints(Dormant<LinksModule> module) {
        this.module = module;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<LinkEndpoints>> declarations() {
        return List.of(creating(), listing(), renewing(), revoking());
    }

    private static Declaration<LinkEndpoints> creating() {
        return scoped(Endpoint.post(
                        "ShareCreate", "/shares", "Creates a link with which anybody can read a file or folder"))
                .sensitive()
                .parameters(
                        Parameter.query(
                                        "path",
                                        ApiSchema.REFERENCE,
                                        "The name or CID of a pin, or the name of a site, and optionally a path below it; or BUCKET/KEY")
                                .asRequired(),
                        Parameter.query(
                                EXPIRE_IN,
                                ApiSchema.STRING.with("default", "7d"),
                                "How long the link works, such as 30m, 12h or 30d; at most 365d"))
                .response(Documents.json(NewShareLink.class))
                .command(EndpointCommand.of("share", "path")
                        .describedAs("""
                                The link works without a token at the gateway of any peer, and is shown only once. It keeps leading \
                                to the content that the path has now, also after a newer version or object has replaced it. An unpin or a \
                                deletion ends it.
                                """)
                        .example("{} report/summary.pdf", "prints a link to one file, for a week")
                        .example("{} --expire-in 12h report", "prints a link to a folder")
                        .example("{} s3://photos/a.txt", "prints a link to an object")
                        .shownAs("{url}"))
                .jsonOf(LinkEndpoints::create);
    }

    private static Declaration<LinkEndpoints> listing() {
        return scoped(Endpoint.get("ShareList", "/shares", "Lists your valid links; for a manager, those of all users"))
                .response(Documents.lines(ShareLink.class))
                .command(EndpointCommand.of("share ls")
                        .example("{}", "lists the links without their secrets, newest first")
                        .column("ID", "id")
                        .column("NAME", "label")
                        .column("USER", "user")
                        .column("CREATED", "created")
                        .column("EXPIRES", "expires")
                        .column("CID", "cid")
                        .column("NOTE", "note"))
                .jsonOf(LinkEndpoints::list);
    }

    private static Declaration<LinkEndpoints> renewing() {
        return scoped(Endpoint.post(
                        "ShareRenew", "/shares/{id}/renew", "Prints a new URL for a link after the removal of a peer"))
                .sensitive()
                .parameters(ID)
                .response(Documents.json(NewShareLink.class))
                .command(EndpointCommand.of("share renew", "id")
                        .describedAs(
                                "The link keeps its ID, its content and its expiry. From then on it also ends with the token that has renewed it.")
                        .example("{} 5f0c2a9e71d3b846", "prints the URL to send in place of the former one")
                        .shownAs("{url}"))
                .jsonOf(LinkEndpoints::renew);
    }

    private static Declaration<LinkEndpoints> revoking() {
        return scoped(Endpoint.delete("ShareRemove", "/shares/{id}", "Revokes a link"))
                .parameters(ID)
                .response(Documents.json(CommandResult.class))
                .command(EndpointCommand.of("share rm", "id")
                        .example("{} 5f0c2a9e71d3b846", "ends the link at all peers")
                        .shownAs("{message}"))
                .jsonOf(LinkEndpoints::revoke);
    }

    private static Endpoint.Builder scoped(Endpoint.Builder endpoint) {
        return endpoint.tag("Share links").permission(Permission.READ).callerScoped();
    }

    private NewShareLink create(EndpointCall call) {
        Duration lifetime = LinkLimits.lifetime(call.text(EXPIRE_IN));
        return module.get().issuer().issue(call.text("path"), lifetime, call.exchange());
    }

    private Cursor<ShareLink> list(EndpointCall call) {
        Caller caller = call.exchange().caller();
        Credentials<LinkRow> links = module.get().links();
        Instant now = module.get().clock().estimate();
        return Cursor.of(links.list("").take(Integer.MAX_VALUE).stream()
                .filter(link -> manages(caller, link) && links.isValid(link, now) && hasContent(link))
                .sorted(Comparator.comparing(LinkRow::created).reversed())
                .map(link -> new ShareLink(
                        link.id(),
                        link.label(),
                        link.user(),
                        link.cid(),
                        link.source(),
                        link.created(),
                        link.expires(),
                        module.get().keys().isVoid(link) ? "needs \"share renew\"" : null))
                .toList());
    }

    /** A link that may work at another peer has to be listed, so that it can be revoked. */
    private boolean hasContent(LinkRow link) {
        try {
            return module.get().claims().servingPin(link).isPresent();
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return true;
        }
    }

    private NewShareLink renew(EndpointCall call) {
        LinkRow link = named(call);
        if (!module.get().links().isValid(link, module.get().clock().estimate()) || !hasContent(link)) {
            throw new HttpStatusException(
                    410, "the link " + link.id() + " has ended; create another one with \"share\"");
        }
        return module.get().issuer().renew(link, call.exchange());
    }

    private LinkRow named(EndpointCall call) {
        String id = call.text("id");
        if (!LinkSecret.isId(id)) {
            // The text may be the link itself, so it is not repeated.
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the ID of a link has 16 hexadecimal digits; \"share ls\" lists the IDs");
        }
        LinkRow link = module.get()
                .links()
                .get(id)
                .filter(found -> manages(call.exchange().caller(), found))
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND, "you have no link " + id + "; \"share ls\" lists your links"));
        call.exchange().auditTarget(id + " " + link.source());
        return link;
    }

    private CommandResult revoke(EndpointCall call) {
        LinkRow link = named(call);
        String id = link.id();
        RevocationResult result = module.get().links().revoke(id).orElseThrow();
        module.get().claims().release(link);
        return new CommandResult(
                result.message("the link " + id + " to " + ContentReferences.quote(link.label()) + " was revoked"));
    }

    private static boolean manages(Caller caller, LinkRow link) {
        return caller.role().includes(Role.MANAGE)
                || (link.owner() != null && link.user().equals(caller.user()));
    }
}
