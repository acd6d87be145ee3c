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
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.TableRows;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins, adjusts and ends the claims by which links keep their content. Every method is safe to repeat. Any thread; blocks.
 *
 * @spec bundles/access/links/README.md "Claims"
 */
final class LinkClaims {

    /** Followers can read the name of a pin, so it says nothing about the content. */
    static final String PIN_NAME = "share link";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.links");
    private static final Duration PIN_TIMEOUT = Duration.ofSeconds(30);

    private final Credentials<LinkRow> links;
    private final TableRows<LinkSource> sources;
    private final LinkOrigins origins;
    private final Commits commits;
    private final Part<Claims> claims;
    private final Part<PinOwners> owners;
    private final Part<Pinset> pinset;
    private final Part<PinSizes> sizes;

    LinkClaims(Credentials<LinkRow> links, TableRows<LinkSource> sources, LinkOrigins origins, Parts parts) {
        this.links = links;
        this.sources = sources;
        this.origins = origins;
        commits = new Commits(parts);
        claims = parts.of(Claims.class);
        owners = parts.of(PinOwners.class);
        pinset = parts.of(Pinset.class);
        sizes = parts.of(PinSizes.class);
    }

    Optional<LinkSource> sourceOf(LinkRow link) {
        return sources.get(LinkSource.key(link.user(), link.id()));
    }

    /** The pin from which a link is served; empty if its content is gone. A link without a claim needs its source's pin. */
    Optional<Cid> servingPin(LinkRow link) {
        LinkSource source = sourceOf(link).orElse(null);
        if (source == null) {
            return Optional.of(link.root()).filter(origins::isKept);
        }
        return switch (origins.state(source)) {
            case KEPT -> Optional.of(source.root());
            case RELEASED -> Optional.of(source.kept());
            case MISSING, ENDED -> Optional.empty();
        };
    }

    /** When the claim of a link ends. */
    Instant keptUntil(LinkRow link) {
        return sourceOf(link)
                .flatMap(source -> claims.get().find(source.kept(), source.claim()))
                .map(claim -> claim.owner().terms().expireAt())
                .orElse(link.expires());
    }

    /** Gives a link its claim, and returns when that ends, which is before the link's expiry if the source expires first. */
    Instant begin(LinkRow link, @Nullable Claim origin) {
        Pin root = pinset.get().get(link.root()).orElse(null);
        // One peer may be too small for a file of sharded content, and below a direct pin there is nothing that its
        // owner keeps.
        PinOptions asked = termsOf(origin, root);
        boolean keepsRoot = root != null && (root.type() != PinType.DATA || asked.mode() == PinMode.DIRECT);
        LinkSource source = new LinkSource(
                link.id(),
                link.user(),
                link.expires(),
                keepsRoot ? link.root() : link.cid(),
                link.root(),
                origin == null ? null : origins.describe(origin),
                origin == null || origin.bytes() < 0 ? sizeOf(link.root()).orElse(0) : origin.bytes(),
                false,
                false);
        Claim claim = toClaim(link, source, asked);
        Commit commit = commits.begin().put(sources, source.key(), source);
        claims.get().put(commit, claim);
        commit(commit);
        Pin content = Pin.of(source.kept(), claim.owner().terms())
                .withAllocations(root == null ? List.of() : root.allocations());
        pin(claim, keepsRoot ? Objects.requireNonNull(root) : content);
        return Objects.requireNonNull(claim.owner().terms().expireAt());
    }

    /** The source has the content meanwhile, so a link is also made while too few peers are online for a new pin. */
    private void pin(Claim claim, Pin content) {
        try {
            Waits.await(
                    owners.get().claim(new PinOwners.Claim(claim.id(), content, List.of(), List.of())),
                    PIN_TIMEOUT,
                    "pinning " + claim.cid());
        } catch (ClusterException e) {
            LOG.warn(
                    "{} is not pinned for the link {} yet, and will be tried again: {}",
                    claim.cid(),
                    claim.id().id(),
                    e.getMessage());
        }
    }

    private static PinOptions termsOf(@Nullable Claim origin, @Nullable Pin root) {
        if (origin != null) {
            return origin.owner().terms();
        }
        return root == null
                ? PinOptions.NONE
                : Objects.requireNonNullElse(OwnerMarks.of(root).operators(), root)
                        .options();
    }

    /** It asks for nothing that the source does not, so the terms of a pin that has both stay as they are. */
    private static Claim toClaim(LinkRow link, LinkSource source, PinOptions asked) {
        Map<String, String> metadata = new TreeMap<>(asked.metadata());
        metadata.keySet().removeIf(key -> !key.startsWith(PlacementRules.METADATA_PREFIX));

        Instant end = PinTerms.of(asked).end();
        PinOptions terms = PinOptions.builder()
                .name(PIN_NAME)
                .replication(asked.replicationMin(), asked.replicationMax())
                .mode(asked.mode())
                .metadata(metadata)
                .expireAt(
                        end != null && end.isBefore(link.expires())
                                ? end.truncatedTo(ChronoUnit.SECONDS)
                                : link.expires())
                .build();
        // The ledger would count the bytes at once, and therefore twice; see LinkUsage.
        return new Claim(
                new PinOwner(source.claim(), link.id(), terms, ""),
                source.kept(),
                Claim.Type.CONTENT,
                "",
                link.user(),
                link.label(),
                "",
                0,
                link.created(),
                null);
    }

    /** Follows a source that keeps the content: to the claim that has taken over, and to its current terms. */
    void follow(LinkRow link, LinkSource source) {
        Pin root = pinset.get().get(source.root()).orElse(null);
        LinkSource.Origin origin = source.origin();
        Claim keeper = (origin == null ? successorOfOperator(link, root) : origins.keeper(origin)).orElse(null);
        if (keeper == null && (origin != null || root == null)) {
            return;
        }
        LinkSource current = source.following(keeper == null ? null : origins.describe(keeper));
        Claim wanted = toClaim(link, current, termsOf(keeper, root));
        Optional<PinOptions> stored = claims.get()
                .find(source.kept(), source.claim())
                .map(claim -> claim.owner().terms());
        if (!current.equals(source) || !stored.equals(Optional.of(wanted.owner().terms()))) {
            Commit commit = commits.begin().put(sources, current.key(), current);
            claims.get().put(commit, wanted);
            commit(commit);
        }
    }

    /** The first {@code add --replace} turns the operator's pin into a version. */
    private Optional<Claim> successorOfOperator(LinkRow link, @Nullable Pin root) {
        return root == null || OwnerMarks.of(root).operators() != null
                ? Optional.empty()
                : origins.choose(root.cid(), link.user(), root.options().name());
    }

    void markReleased(LinkSource source) {
        if (!source.released()) {
            commit(commits.begin().put(sources, source.key(), source.asReleased()));
        }
    }

    /** Ends a link whose source is gone. The revocation holds through every restore. */
    void endWithSource(LinkSource source) {
        if (links.rows()
                .get(source.link())
                .filter(link -> !links.isRevoked(link))
                .isPresent()) {
            commit(commits.begin().put(sources, source.key(), source.asEnded()));
            links.revoke(source.link());
        }
        endClaim(source, ClaimEnd.Reason.REMOVED);
    }

    /** Releases the content of a link that has just been revoked. The revocation has succeeded whether or not this does. */
    void release(LinkRow link) {
        try {
            sourceOf(link).ifPresent(source -> endClaim(source, ClaimEnd.Reason.DELETED));
        } catch (ClusterException e) {
            LOG.warn("the content of the revoked link {} will be released later: {}", link.id(), e.getMessage());
        }
    }

    /** Releases the content of a link that has ended. */
    void endClaim(LinkSource source, ClaimEnd.Reason reason) {
        claims.get()
                .find(source.kept(), source.claim())
                .filter(Claim::isLive)
                .ifPresent(claim -> claims.get().end(List.of(claim), reason, RecordCommit.Durability.LOCAL));
    }

    private static void commit(Commit commit) {
        if (commit.commit(RecordCommit.Durability.LOCAL) == RecordCommit.Outcome.REJECTED) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the links are being changed at another peer; try again");
        }
    }

    /** Empty until a holder has measured the pin. What a DAG says about its own size is no basis for a quota. */
    OptionalLong sizeOf(Cid cid) {
        PinSizes known = sizes.now();
        return known == null ? OptionalLong.empty() : known.size(cid);
    }
}
