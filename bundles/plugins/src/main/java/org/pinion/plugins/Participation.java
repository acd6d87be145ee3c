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
package org.pinion.plugins;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.TrustTables;

/** Decides whether this peer runs the cluster's plugins. Thread-safe; methods may wait for a component. */
final class Participation {
    private final PeerId self;
    private final TrustTables trust;
    private final Part<Members> members;
    private final Part<ClusterConfig> config;
    private final Part<LiveConfig> live;
    private final Part<MemberAgreement> agreement;

    record TagsSection(
            @DocumentField(optional = true) @Nullable Map<String, String> tags) {}

    Participation(PeerId self, Parts parts) {
        this.self = self;
        trust = new TrustTables(parts);
        members = parts.of(Members.class);
        config = parts.of(ClusterConfig.class);
        live = parts.of(LiveConfig.class);
        agreement = parts.of(MemberAgreement.class);
    }

    /** Why this peer neither gives nor takes orders for other peers; empty if it does. */
    private Optional<String> distrust() {
        MembershipSnapshot snapshot = members.get().snapshot();
        if (config.get().settings().followerMode() || !snapshot.of(self).writes()) {
            return Optional.of("this peer is a follower, or has been removed");
        }
        return snapshot.trustsEverybody()
                ? Optional.of("this peer trusts everybody who has the cluster secret; list the members in "
                        + trust.section() + ".trusted_peers instead of \"*\"")
                : Optional.empty();
    }

    /** Throws {@code FORBIDDEN} unless a caller may change all peers through this one. The endpoint has checked the role. */
    void authorize(Caller caller) {
        if (!caller.isAuthenticated()) {
            throw forbidden(
                    "it needs an authenticated administrator, and this API asks for no credentials; create a token with \"tokens create\", or use the peer's shell");
        }
        authorize(self);
    }

    /** Throws {@code FORBIDDEN} unless this peer takes orders from another. */
    void authorize(PeerId sender) {
        distrust().ifPresent(reason -> {
            throw forbidden(reason);
        });
        if (!isMember(sender)) {
            throw forbidden(sender + " is not a member");
        }
    }

    private static ClusterException forbidden(String reason) {
        return new ClusterException(ErrorCode.FORBIDDEN, "changing the code that peers run is refused: " + reason);
    }

    boolean isMember(PeerId peer) {
        return members.get().snapshot().of(peer).writes();
    }

    boolean wasRemoved(PeerId peer) {
        return members.get().snapshot().of(peer).role() == MemberState.Role.REMOVED;
    }

    /** The members in the order of their turns. */
    List<MemberState> members() {
        return members.get().snapshot().peers().stream()
                .filter(MemberState::writes)
                .sorted(Comparator.comparing(MemberState::name))
                .toList();
    }

    MemberState self() {
        return members.get().snapshot().of(self);
    }

    /** Why this peer takes no part; empty if it does. */
    Optional<String> refusal() {
        return distrust()
                .or(() -> config.get().acceptsPlugins()
                        ? Optional.empty()
                        : Optional.of("its service.json does not set cluster.accept_plugins"));
    }

    /** Why its records cannot be relied on yet: a member that it has not heard may have removed their author. */
    Optional<String> doubt() {
        MemberAgreement known = agreement.get();
        MembershipSnapshot snapshot = members.get().snapshot();
        String awaited =
                known.unheard().stream().map(peer -> snapshot.of(peer).name()).collect(Collectors.joining(", "));
        return known.allowsDeletion() && awaited.isEmpty()
                ? Optional.empty()
                : Optional.of("it has yet to hear from " + (awaited.isEmpty() ? "the other members" : awaited)
                        + " whether a peer was removed");
    }

    boolean isSelected(PluginRelease release) {
        return release.tags().isEmpty()
                || tags().entrySet().containsAll(release.tags().entrySet());
    }

    /** From the settings, because the metrics lack the tags for a while after a start. */
    private Map<String, String> tags() {
        try {
            byte[] section = live.get().show("informer.tags").getBytes(StandardCharsets.UTF_8);
            return Objects.requireNonNullElse(
                    Documents.fromJson(section, TagsSection.class).tags(), Map.of());
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Map.of();
        }
    }
}
