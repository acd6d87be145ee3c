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

import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.Follow;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.publisher.following.FollowJob;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;

/** Starts, lists and stops follows. They belong to no user, so users who are limited to their own pins have no access. */
public final class FollowEndpoints implements EndpointProvider {
    private static final String PREFIX = "/ipns/";
    private static final Pattern DOMAIN = Pattern.compile("(?=.{1,253}$)[a-z0-9_-]+(\\.[a-z0-9_-]+)+");
    private static final Parameter NAME = Parameter.query(
                    "name", ApiSchema.STRING, "An IPNS name or a domain with a DNSLink, such as /ipns/docs.example.org")
            .asRequired();

    private final NameRequests requests;
    private final FollowJob follower;
    private final InstantSource clock;

    /** Serves nothing until it is registered. */
    public FollowEndpoints(NameRequests requests, FollowJob follower, InstantSource clock) {
        this.requests = requests;
        this.follower = follower;
        this.clock = clock;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<FollowEndpoints>> declarations() {
        return List.of(
                Endpoint.post(
                                "FollowStart",
                                "/follows",
                                "Keeps what an IPNS name or DNSLink points to pinned, also when it changes")
                        .tag(NameRequests.TAG)
                        .permission(Permission.WRITE)
                        .parameters(NAME)
                        .parameters(NameRequests.POLICY)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("follows add", "name")
                                .describedAs("""
                                        The name must resolve now. One peer looks it up when its TTL ends, at least every hour, and ignores \
                                        older records. The oldest version is released only when the new one has its copies. If the name \
                                        stops resolving or its content cannot be fetched, all versions stay, and the cluster reports \
                                        follow-failing.
                                        """)
                                .example(
                                        "{} --keep 2 /ipns/docs.example.org",
                                        "keeps the last two versions of that site")
                                .shownAs("{message}"))
                        .jsonOf(FollowEndpoints::follow),
                Endpoint.get("FollowList", "/follows", "Lists the subscriptions")
                        .tag(NameRequests.TAG)
                        .permission(Permission.READ)
                        .response(Documents.lines(Follow.class))
                        .command(EndpointCommand.of("follows ls")
                                .example("{}", "shows whether each one is up to date")
                                .column("NAME", "name")
                                .column("STATE", "state")
                                .column("CID", "cid")
                                .column("KEPT", "kept")
                                .column("UPDATED", "updated")
                                .column("NOTE", "message"))
                        .jsonOf((follows, call) -> follows.list()),
                Endpoint.delete("FollowStop", "/follows", "Ends a subscription, and releases its versions")
                        .tag(NameRequests.TAG)
                        .permission(Permission.WRITE)
                        .parameters(Parameter.query(
                                        "name",
                                        ApiSchema.STRING.with("format", "follow"),
                                        "The name of the subscription, such as /ipns/docs.example.org")
                                .asRequired())
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("follows rm", "name")
                                .example("{} /ipns/docs.example.org", "stops keeping that site")
                                .shownAs("{message}"))
                        .jsonOf(FollowEndpoints::unfollow));
    }

    private List<Follow> list() {
        return requests.store().all().stream()
                .filter(VersionHistory::isFollowed)
                .map(history -> NameDocuments.follow(history, clock.instant()))
                .toList();
    }

    private CommandResult follow(EndpointCall call) {
        VersionHistory history = writable(call);
        VersionPolicy policy = requests.policy(call, history, "");
        Cid cid = follower.follow(history.name(), policy);
        return new CommandResult(
                "following " + history.name() + ", which points to " + cid + "; versions to keep: " + policy.keep());
    }

    private CommandResult unfollow(EndpointCall call) {
        String name = writable(call).name();
        follower.unfollow(name);
        return new CommandResult(name + " is no longer followed, and its versions are released");
    }

    private VersionHistory writable(EndpointCall call) {
        String name = canonical(call.text("name"));
        requests.checkNoFollower();
        call.exchange().auditTarget(name);
        return requests.current(name);
    }

    /** One spelling for each name, so that it is followed only once. */
    private static String canonical(String text) {
        String name = (text.contains("://") ? ContentReferences.parse(text).toString() : text)
                .replaceFirst("^/ipns/", "")
                .replaceFirst("\\.?/?$", "");
        Optional<PeerId> key = IpnsNames.parse(name);
        if (key.isPresent()) {
            return PREFIX + IpnsNames.text(key.get());
        }
        String domain = name.toLowerCase(Locale.ROOT);
        if (!DOMAIN.matcher(domain).matches()) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not /ipns/ followed by a key or a domain; a path below a name cannot be followed");
        }
        return PREFIX + domain;
    }
}
