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
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.names.publisher.store.NameOptions;
import org.pinion.names.publisher.store.NameStore;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.names.publisher.store.VersionPolicy;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.names.SiteOptions;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/** Reads and checks what the endpoints have in common: the name, the caller's access to it, and the policy. Any thread. */
public final class NameRequests {
    static final String TAG = "Names";
    static final Parameter NAME = Parameter.path("name", "The name, such as blog");
    static final List<Parameter> POLICY = List.of(
            Parameter.query(
                    "keep",
                    ApiSchema.INTEGER.with("minimum", 1).with("maximum", VersionPolicy.MAX_KEEP),
                    "How many versions stay pinned, including the live one"),
            Parameter.query(
                    "replication-min",
                    factor(),
                    "The copies that a version needs before it goes live; -1 means every live peer"),
            Parameter.query("replication-max", factor(), "The most copies of a version; -1 means every peer"));

    static final List<Parameter> OPTIONS = List.of(
            Parameter.query("clean-urls", ApiSchema.BOOLEAN, "Serve about.html at /about; on for a new name"),
            Parameter.query("not-found-page", ApiSchema.BOOLEAN, "Serve 404.html for missing paths; on for a new name"),
            Parameter.query("hidden", ApiSchema.BOOLEAN, "Remember that clients upload hidden files"),
            Parameter.query(
                    "include",
                    ApiSchema.arrayOf(ApiSchema.STRING),
                    "A hidden name that is published, such as .env; none clears the list"));

    /** A name is a DNS label, so that it can be part of a host name. */
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private static final Duration MAX_TTL = Duration.ofHours(24);

    private final PeerId self;
    private final Supplier<NameStore> store;
    private final Supplier<NameSettings> settings;
    private final Part<PeerNames> members;
    private final Part<ClusterConfig> config;

    /** {@code store} fails while the records cannot be read. */
    public NameRequests(PeerId self, Supplier<NameStore> store, Supplier<NameSettings> settings, Parts parts) {
        this.self = self;
        this.store = store;
        this.settings = settings;
        members = parts.of(PeerNames.class);
        config = parts.of(ClusterConfig.class);
    }

    private static ApiSchema factor() {
        return ApiSchema.INTEGER.with("minimum", -1).with("maximum", Integer.MAX_VALUE);
    }

    NameStore store() {
        return store.get();
    }

    /** The name in the path, which the caller may read. */
    VersionHistory readable(EndpointCall call) {
        return named(call, call.exchange().caller().seesName(call.text("name")));
    }

    /** The name in the path, which the caller may change. */
    VersionHistory writable(EndpointCall call) {
        Caller caller = call.exchange().caller();
        VersionHistory history = named(
                call,
                !isLimited(caller)
                        || call.text("name").equals(caller.attributes().get(Caller.PUBLISH_NAME)));
        checkNoFollower();
        return history;
    }

    void checkNoFollower() {
        if (config.get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is in follower mode and cannot change names; use a trusted peer");
        }
    }

    private VersionHistory named(EndpointCall call, boolean isPermitted) {
        String name = call.text("name");
        if (!LABEL.matcher(name).matches()) {
            throw new IllegalArgumentException("\"" + name
                    + "\" is not a valid name; use up to 63 lower-case letters, digits and inner dashes, such as blog");
        }
        if (!isPermitted) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "no access to the name " + name + "; use the role manage, or a token created with --publish "
                            + name);
        }
        return store().get(name);
    }

    private static boolean isLimited(Caller caller) {
        return !caller.role().includes(Role.MANAGE);
    }

    /** The user against whose quota the caller's new versions count; empty for an operator. */
    static String owner(EndpointCall call) {
        Caller caller = call.exchange().caller();
        return caller.kind() == Caller.Kind.USER ? caller.user() : "";
    }

    /** The caller's user, or else this peer. */
    String author(EndpointCall call) {
        String user = call.exchange().caller().user();
        return user.isEmpty() ? members.get().name(self) : user;
    }

    /** The policy of a request. What it leaves out stays as it is, or gets its default. */
    VersionPolicy policy(EndpointCall call, VersionHistory history, String ttl) {
        VersionPolicy current = history.policy()
                .filter(policy -> !history.isFollow() || history.isFollowed())
                .orElseGet(() ->
                        new VersionPolicy(settings.get().keep(), settings.get().ttl(), 0, 0));
        int min = (int) call.integer("replication-min");
        int max = (int) call.integer("replication-max");
        boolean keepsReplication = min == 0 && max == 0;
        VersionPolicy policy = new VersionPolicy(
                call.integer("keep") == 0 ? current.keep() : (int) call.integer("keep"),
                ttl.isEmpty() ? current.ttl() : duration("ttl", ttl, Duration.ZERO, MAX_TTL),
                keepsReplication ? current.replicationMin() : min,
                keepsReplication ? current.replicationMax() : max);
        try {
            replication(policy);
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, e.getMessage() + "; give both replication-min and replication-max", e);
        }
        Caller caller = call.exchange().caller();
        if (!caller.role().includes(Role.OWN)
                && history.keptVersions().stream()
                        .anyMatch(version -> !version.owner().equals(caller.user()))) {
            checkNotWeaker(policy, current, history.name());
        }
        return policy;
    }

    /** The options of a request. Those that it leaves out stay as they are. */
    static NameOptions options(EndpointCall call, NameOptions current) {
        return new NameOptions(
                new SiteOptions(
                        flagOr(call, "clean-urls", current.site().cleanUrls()),
                        flagOr(call, "not-found-page", current.site().notFoundPage())),
                current.hidden().changed(call.text("hidden"), call.texts("include")));
    }

    private static boolean flagOr(EndpointCall call, String parameter, boolean current) {
        return call.text(parameter).isEmpty() ? current : call.flag(parameter);
    }

    /** A role that cannot unpin must not remove the versions of others by keeping fewer versions or copies. */
    private void checkNotWeaker(VersionPolicy policy, VersionPolicy current, String name) {
        PinTerms wanted = replication(policy);
        if (policy.keep() < current.keep()
                || wanted.strongest(replication(current)).min() != wanted.min()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    name + " keeps " + current.keep() + " versions with replication-min "
                            + replication(current).min()
                            + ". Some are not yours, so lowering either needs the role own; publish without these options");
        }
    }

    private PinTerms replication(VersionPolicy policy) {
        return PinTerms.of(config.get()
                .settings()
                .withDefaults(PinOptions.builder()
                        .replication(policy.replicationMin(), policy.replicationMax())
                        .build()));
    }

    static Duration duration(String parameter, String text, Duration min, Duration max) {
        String range = parameter + " is " + text + "; it must be a duration from " + GoDuration.format(min) + " to "
                + GoDuration.format(max);
        Duration value;
        try {
            value = GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(range, e);
        }
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(range);
        }
        return value;
    }
}
