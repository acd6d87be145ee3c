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
package org.pinion.access.keyring;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.pinion.access.keyring.sealing.ExposedSecrets;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.internal.TrustTables;

/** Rotates the cluster secret after a removal, unless that would lock out a member or the followers. Any thread; blocks. */
final class ClusterSecretReplacement implements SecretReplacement {
    private static final String BY_HAND = "\"ipfs-cluster-ctl secrets create\"";

    private final ClusterSecretStore store;
    private final Part<Members> members;
    private final Part<ClusterConfig> config;
    private final TrustTables trust;
    private final ExposedSecrets exposed;
    private final Consumer<PeerId> rotateWithout;

    /** {@code rotateWithout} runs a whole rotation among the members other than a peer. */
    ClusterSecretReplacement(
            ClusterSecretStore store, Parts parts, InstantSource clock, Consumer<PeerId> rotateWithout) {
        this.store = store;
        this.rotateWithout = rotateWithout;
        members = parts.of(Members.class);
        config = parts.of(ClusterConfig.class);
        trust = new TrustTables(parts);
        exposed = new ExposedSecrets(parts, clock);
    }

    @Override
    public SecretReplacement.Secret secret() {
        return SecretReplacement.Secret.CLUSTER_SECRET;
    }

    @Override
    public Optional<String> replace(PeerId removed, SecretReplacement.Cause cause) {
        if (store.read().current().isEmpty()) {
            return Optional.empty();
        }
        MembershipSnapshot now = members.get().snapshot();
        // The followers of a private cluster get no content, so they are no reason to keep a secret.
        if (!config.get().privacy().isPrivate()
                && (trust.isSecretGivenToFollowers()
                        || now.peers().stream()
                                .anyMatch(peer -> peer.role() == MemberState.Role.FOLLOWER
                                        && !peer.peer().equals(removed)))) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "followers have it too, and would be cut off. To replace it nevertheless, begin with " + BY_HAND);
        }
        try {
            requireNobodyAbsent(now, removed);
            rotateWithout.accept(removed);
        } catch (ClusterException e) {
            if (cause != SecretReplacement.Cause.KEPT_BY_OPERATOR) {
                exposed.clusterSecretKnownTo(removed);
            }
            throw new ClusterException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
        return Optional.of("It is " + Rotation.PLACE
                + ". Copy it into your backup and your deployment's variable or Secret, which a new peer needs,"
                + " and give it to clients that use --secret. Open invitations are void.");
    }

    /** A peer that has left at its shutdown, or was invited and has yet to start, is no participant of a rotation. */
    private void requireNobodyAbsent(MembershipSnapshot now, PeerId removed) {
        List<String> absent = trust.peers().entrySet().stream()
                .filter(row -> row.getValue() && !row.getKey().equals(removed))
                .map(row -> now.of(row.getKey()))
                .filter(peer -> !peer.online())
                .map(MemberState::name)
                .toList();
        if (!absent.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a new one would lock out " + String.join(", ", absent)
                            + ", which the cluster trusts. Start or remove each, and repeat"
                            + " \"ipfs-cluster-ctl peers rm --force " + removed + "\"");
        }
    }
}
