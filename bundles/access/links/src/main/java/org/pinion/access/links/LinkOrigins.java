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

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.OwnerLookup;

/**
 * Finds the claim that a link comes from, and tells what has become of it. It reads only this peer's records. Any thread; blocks.
 *
 * @spec bundles/access/links/README.md "Claims"
 */
final class LinkOrigins {

    static final String OBJECT = "object";
    private static final int MAX_OF_LABEL = 10_000;

    private final Part<Claims> claims;
    private final Part<OwnerLookup> owners;
    private final List<ClaimKind> kinds;

    /** What has become of a link's source. */
    enum State {
        /** It still keeps the content. */
        KEPT,
        /** A newer version or object has replaced it, so that only the link keeps the content. */
        RELEASED,
        /** This peer has neither it nor a record of its end. The link serves nothing, but this is no proof. */
        MISSING,
        /** A record shows that somebody has removed it, or the link's claim. */
        ENDED
    }

    LinkOrigins(Parts parts) {
        claims = parts.of(Claims.class);
        owners = parts.of(OwnerLookup.class);
        kinds = parts.all(ClaimKind.class, () -> {});
    }

    /**
     * The claim on a pin that a user most likely means: their own before others, then one with the given name, then one that can be replaced.
     * Empty if the operator's pin is the better choice, or no owner is a claim.
     */
    Optional<Claim> choose(Cid root, String user, String name) {
        OwnerLookup.Owners all = owners.get().ownersOf(root);
        return liveOn(root, all)
                .filter(claim -> !all.operator() || claim.user().equals(user))
                .max(Comparator.comparing((Claim claim) -> claim.user().equals(user))
                        .thenComparing(claim -> name.equals(claim.label()) || name.startsWith(claim.label() + "@"))
                        .thenComparing(this::isReplaceable));
    }

    /** The claim of an object. A pin lists only one of the equal objects of a bucket, and an empty object has no pin. */
    Optional<Claim> object(String user, String name) {
        return claims.get().live(OBJECT, new ClaimSelector(null, name, false)).take(MAX_OF_LABEL).stream()
                .max(Comparator.comparing(claim -> claim.user().equals(user)));
    }

    private Stream<Claim> liveOn(Cid root, OwnerLookup.Owners all) {
        return all.others().stream()
                .map(PinOwner::id)
                .filter(id ->
                        !id.kind().equals(OwnerMarks.LINK) && traits(id.kind()).isPresent())
                .flatMap(id -> claims.get().find(root, id).stream())
                .filter(claim -> claim.isLive() && claim.type() != Claim.Type.INTERNAL);
    }

    private Optional<ClaimKind.Traits> traits(String kind) {
        return kinds.stream()
                .map(ClaimKind::traits)
                .filter(traits -> traits.name().equals(kind))
                .findFirst();
    }

    private boolean isReplaceable(Claim claim) {
        return traits(claim.id().kind()).filter(ClaimKind.Traits::hasCurrent).isPresent();
    }

    LinkSource.Origin describe(Claim claim) {
        return new LinkSource.Origin(
                claim.id().kind(), claim.id().id(), claim.cid(), claim.user(), claim.label(), isReplaceable(claim));
    }

    /** Whether a pin has an owner that is no link. Links must not keep each other alive. */
    boolean isKept(Cid root) {
        OwnerLookup.Owners all = owners.get().ownersOf(root);
        return all.operator()
                || Stream.concat(all.others().stream().map(PinOwner::id), all.unknown().stream())
                        .anyMatch(id -> !id.kind().equals(OwnerMarks.LINK));
    }

    /** Whether a user has a claim on a pin that is no link. */
    boolean isKeptBy(Cid cid, String user) {
        return liveOn(cid, owners.get().ownersOf(cid))
                .anyMatch(claim -> claim.user().equals(user));
    }

    /** Cheap enough for every request. It cannot see a label that was deleted and written again, which {@link #wasDeletedLater} does. */
    State state(LinkSource source) {
        if (source.ended()
                || claims.get()
                        .find(source.kept(), source.claim())
                        .filter(own -> !own.isLive())
                        .isPresent()) {
            return State.ENDED;
        }
        LinkSource.Origin origin = source.origin();
        if (origin == null) {
            return isKept(source.root()) ? State.KEPT : State.MISSING;
        }
        if (keeper(origin).isPresent()) {
            return State.KEPT;
        }
        Claim ended = claims.get().find(origin.cid(), origin.owner()).orElse(null);
        // The pin still has an owner whose records this peer has not read yet.
        if (ended == null && owners.get().ownersOf(origin.cid()).unknown().contains(origin.owner())) {
            return State.KEPT;
        }
        if (ended != null
                && (!origin.replaceable() || isRemoval(ended) || claims.get().isErased(ended))) {
            return State.ENDED;
        }
        boolean isReleased = (ended != null || source.released())
                && !claims.get().live(origin.kind(), origin.place()).take(1).isEmpty();
        return isReleased ? State.RELEASED : State.MISSING;
    }

    /** The live claim by which the origin's user keeps the content: the origin itself, or one with the same content that has outlived it. */
    Optional<Claim> keeper(LinkSource.Origin origin) {
        Optional<Claim> found = claims.get().find(origin.cid(), origin.owner());
        if (found.isEmpty() || found.get().isLive()) {
            return found;
        }
        Claim ended = found.get();
        Stream<Claim> others = origin.replaceable()
                ? claims.get().live(origin.kind(), origin.place()).take(MAX_OF_LABEL).stream()
                : liveOn(origin.cid(), owners.get().ownersOf(origin.cid()));
        // Pinning again what one has unpinned does not bring its links back.
        return others.filter(other -> other.cid().equals(origin.cid())
                        && other.user().equals(origin.user())
                        && !(isRemoval(ended) && other.began().isAfter(ended.endedAt())))
                .findFirst();
    }

    /** Whether an end with an unknown reason was a deletion shows in what its label has afterwards. */
    private static boolean isRemoval(Claim claim) {
        ClaimEnd end = claim.end();
        return end != null && end.reason() != ClaimEnd.Reason.REPLACED && end.reason() != ClaimEnd.Reason.UNKNOWN;
    }

    /** Whether the label of a released origin was left without any claim by a deletion after a time. */
    boolean wasDeletedLater(LinkSource.Origin origin, Instant since) {
        Claim shared = claims.get().find(origin.cid(), origin.owner()).orElse(null);
        if (shared != null && shared.isLive()) {
            return false;
        }
        Instant from = shared == null ? since : shared.endedAt();
        List<Claim> all = claims.get()
                .ended(origin.kind(), origin.place())
                .filter(claim -> !claim.endedAt().isBefore(from))
                .take(MAX_OF_LABEL);
        List<Claim> removed = all.stream().filter(LinkOrigins::isDeletion).toList();
        all.addAll(claims.get().live(origin.kind(), origin.place()).take(MAX_OF_LABEL));
        return removed.stream()
                .anyMatch(gone -> all.stream()
                        .noneMatch(other -> other.began().isBefore(gone.endedAt())
                                && (other.isLive() || other.endedAt().isAfter(gone.endedAt()))));
    }

    private static boolean isDeletion(Claim claim) {
        return isRemoval(claim) && Objects.requireNonNull(claim.end()).reason() != ClaimEnd.Reason.FAILED;
    }
}
