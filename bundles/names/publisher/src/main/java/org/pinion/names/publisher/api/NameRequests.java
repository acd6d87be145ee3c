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
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pinion.common.KeyedLock;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.Inheritance.Setting;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.switching.DurationParameters;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.names.SiteOptions;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.SiteNames;

/** Reads and checks what the endpoints have in common: the name, the caller's access to it, and the policy. Any thread. */
public final class NameRequests {
    static final String TAG = "Names";
    static final Parameter NAME = Parameter.path("name", ApiSchema.SITE, "The name, such as blog");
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

    private static final Duration MAX_TTL = Duration.ofHours(24);

    private final PeerId self;
    private final Parts parts;
    private final KeyedLock<String> owners = new KeyedLock<>();
    private final Supplier<NameStore> store;
    private final Supplier<NameSettings> settings;
    private final Part<PeerNames> members;
    private final Part<ClusterConfig> config;
    private final VersionMetadata metadata;

    /** {@code store} fails while the records cannot be read. */
    public NameRequests(PeerId self, Supplier<NameStore> store, Supplier<NameSettings> settings, Parts parts) {
        this.self = self;
        this.parts = parts;
        this.store = store;
        this.settings = settings;
        members = parts.of(PeerNames.class);
        config = parts.of(ClusterConfig.class);
        metadata = new VersionMetadata(parts);
    }

    private static ApiSchema factor() {
        return ApiSchema.INTEGER.with("minimum", -1).with("maximum", Integer.MAX_VALUE);
    }

    NameStore store() {
        return store.get();
    }

    /** The name in the path, which the caller may read. */
    VersionHistory readable(EndpointCall call) {
        return named(call, call.exchange().caller()::seesName);
    }

    /** The name in the path, which the caller may change. It has the records of a majority, if one responds. */
    VersionHistory writable(EndpointCall call) {
        VersionHistory history =
                named(call, name -> SiteNames.mayChange(name, call.exchange().caller()));
        call.exchange().auditTarget(history.name());
        checkNoFollower();
        return current(history.name());
    }

    /** A name with the records of a majority, if one responds. */
    VersionHistory current(String name) {
        store().catchUp();
        return store().read(name);
    }

    /** Refuses a new version of a user's name that exceeds the {@link UserNameLimits}. */
    void checkLimits(Caller caller, String name) {
        if (isSelfService(caller, name)) {
            UserNameLimits.check(name, store().all(), SelfService.of(parts).names());
        }
    }

    /** Begins a publish after {@link #checkLimits}, so that a user's concurrent publishes on this peer see each other. */
    <T> T withinLimits(Caller caller, String name, Supplier<T> begin) {
        if (!isSelfService(caller, name)) {
            return begin.get();
        }
        return owners.call(SiteNames.owner(name), () -> {
            checkLimits(caller, name);
            return begin.get();
        });
    }

    /** Whether the name is a user's, and the caller's role is below {@code manage}. */
    static boolean isSelfService(Caller caller, String name) {
        return !caller.role().includes(Role.MANAGE) && !SiteNames.owner(name).isEmpty();
    }

    void checkNoFollower() {
        if (config.get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is in follower mode and cannot change names; use a trusted peer");
        }
    }

    private VersionHistory named(EndpointCall call, Predicate<String> isPermitted) {
        Caller caller = call.exchange().caller();
        String given = call.text("name");
        String name = SiteNames.qualify(given, caller);
        if (!SiteNames.isValid(name)) {
            throw new IllegalArgumentException("\"" + given
                    + "\" is not a valid name; use up to 63 lower-case letters, digits and inner dashes, such as blog");
        }
        boolean usersPublish = SelfService.of(parts).names() > 0;
        // Where users have no names, the caller means one of the cluster's.
        if (isPermitted.test(name)
                && (usersPublish || name.equals(given) || !store().get(name).isEmpty())) {
            return store().get(name);
        }
        String own = "";
        if (!caller.attributes().containsKey(Caller.PUBLISH_NAME) || !name.equals(given)) {
            own = usersPublish
                    ? ". The role own publishes the names that end in @" + caller.user()
                    : ". Users have no names of their own until " + SelfService.advice("names 5");
        }
        throw new ClusterException(
                ErrorCode.FORBIDDEN,
                "no access to the name " + given + "; use the role manage, or a token created with --publish " + given
                        + own);
    }

    /** The user against whose quota the caller's new versions count; empty for an operator. */
    static String owner(EndpointCall call) {
        Caller caller = call.exchange().caller();
        return caller.kind() == Caller.Kind.USER ? caller.user() : "";
    }

    /** The caller's user, or else this peer. */
    String author(Caller caller) {
        String user = caller.user();
        return user.isEmpty() ? members.get().name(self) : user;
    }

    /** The policy of a request. What it leaves out stays as it is, or gets its default. */
    VersionPolicy policy(EndpointCall call, VersionHistory history, String ttl) {
        VersionPolicy current = history.policy()
                .filter(policy -> !history.isFollow() || history.isFollowed())
                .orElseGet(() ->
                        new VersionPolicy(settings.get().keep(), settings.get().ttl(), 0, 0, Map.of()));
        PinOptions copies = copies(call, current);
        VersionPolicy policy = new VersionPolicy(
                        call.integer("keep") == 0 ? current.keep() : (int) call.integer("keep"),
                        ttl.isEmpty() ? current.ttl() : DurationParameters.read("ttl", ttl, Duration.ZERO, MAX_TTL),
                        copies.replicationMin(),
                        copies.replicationMax(),
                        current.terms().metadata())
                .withInheritance(leftOut(call, ttl))
                .writtenBy(store().hasCaughtUp());
        try {
            replication(policy);
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, e.getMessage() + "; correct replication-min or replication-max", e);
        }
        Caller caller = call.exchange().caller();
        if (!caller.role().includes(Role.OWN)
                && history.keptVersions().stream()
                        .anyMatch(version -> !version.owner().equals(caller.user()))) {
            checkNotWeaker(policy, current, history.name());
        }
        return policy;
    }

    private static Inheritance leftOut(EndpointCall call, String ttl) {
        return Inheritance.NONE
                .with(Setting.KEEP, call.integer("keep") == 0)
                .with(Setting.TTL, ttl.isEmpty())
                .with(
                        Setting.REPLICATION,
                        call.integer("replication-min") == 0 && call.integer("replication-max") == 0);
    }

    /** A policy that also says which of the {@link #OPTIONS} a request has left out. */
    static VersionPolicy withOptionsOf(EndpointCall call, VersionPolicy policy) {
        return policy.withInheritance(policy.inheritance()
                .with(Setting.CLEAN_URLS, call.text("clean-urls").isEmpty())
                .with(Setting.NOT_FOUND_PAGE, call.text("not-found-page").isEmpty())
                .with(
                        Setting.HIDDEN,
                        call.text("hidden").isEmpty() && call.texts("include").isEmpty()));
    }

    /** As {@link #policy}, for an endpoint with {@link VersionMetadata#PARAMETERS}. */
    VersionPolicy policyWithMetadata(EndpointCall call, VersionHistory history, String ttl) {
        return metadata.applyTo(policy(call, history, ttl), call);
    }

    /** A single factor is completed now, so that all peers derive the same pin from it. */
    private PinOptions copies(EndpointCall call, VersionPolicy current) {
        PinOptions copies = PinOptions.builder()
                .replication((int) call.integer("replication-min"), (int) call.integer("replication-max"))
                .build()
                .withFallbackReplication(
                        current.terms().replicationMin(), current.terms().replicationMax());
        ClusterSettings defaults = config.get().settings();
        return copies.equals(PinOptions.NONE)
                ? copies
                : copies.withFallbackReplication(defaults.replicationMin(), defaults.replicationMax());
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
        return PinTerms.of(
                config.get().settings().withDefaults(policy.pinOptions().build()));
    }
}
