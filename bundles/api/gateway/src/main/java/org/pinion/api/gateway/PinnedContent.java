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
package org.pinion.api.gateway;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.PeerOutcome;

/**
 * Decides whether the cluster or an application of this peer pins a CID, as a root or as a block below one. It asks the index
 * of this peer's node, then those of the other peers. It also remembers the links of the blocks that it served, which saves those queries
 * for a client that verifies blocks, and covers content that only Kubo holds. Thread-safe.
 */
final class PinnedContent {
    private static final int MAX_LINKS = 32_768;
    private static final int MAX_DIGEST_BYTES = 64;
    private static final int MAX_QUERIES = 4;

    private final GatewayServices services;
    private final Map<Multihash, Link> links = Collections.synchronizedMap(new BoundedMap<>(MAX_LINKS, true));

    /** A block below a pin. The same bytes can have other links under another codec. */
    private record Link(long codec, Cid pin) {}

    PinnedContent(GatewayServices services) {
        this.services = services;
    }

    /** Whether a pin includes the blocks below its root. The parts of sharded content are parts of one DAG. */
    static boolean isRecursive(Pin pin) {
        return pin.type() == PinType.META || pin.maxDepth() != 0;
    }

    /** The pin of a CID in either version, preferably a recursive one; null if there is none. */
    static @Nullable Pin rootPin(PinState pins, Cid cid) {
        return inEitherVersion(pins::get, cid);
    }

    private static @Nullable Pin inEitherVersion(Function<Cid, Optional<Pin>> pins, Cid cid) {
        Pin pin = pins.apply(cid).orElse(null);
        return pin != null && isRecursive(pin)
                ? pin
                : cid.inOtherVersion().flatMap(pins).orElse(pin);
    }

    /**
     * Returns a pin that contains a block.
     *
     * @throws HttpStatusException 404 if there is none, 503 if that is unknown
     */
    Pin require(Cid cid) {
        Pin pin = inEitherVersion(this::servedPin, cid);
        Link link = pin == null ? links.get(cid.multihash()) : null;
        if (link != null && (link.codec() == cid.codec() || cid.codec() == Cid.RAW)) {
            pin = servedPin(link.pin()).filter(PinnedContent::isRecursive).orElse(null);
        }
        if (pin == null) {
            pin = search(cid);
        }
        if (pin == null) {
            throw new HttpStatusException(
                    404, cid + " is not pinned by this cluster, and this gateway serves only what the cluster pins");
        }
        return pin;
    }

    /** The cluster's pin of a CID or the local one, preferably a recursive one. */
    private Optional<Pin> servedPin(Cid cid) {
        Optional<Pin> shared = services.pins().get().get(cid);
        return shared.filter(PinnedContent::isRecursive)
                .or(() -> services.node().localPins().get(cid))
                .or(() -> shared);
    }

    private @Nullable Pin search(Cid cid) {
        // Anybody can make up any number of CIDs that contain their block.
        if (cid.multihash().code() == Multihash.IDENTITY) {
            return null;
        }
        PinSearchQuery.Found own = services.ownPins().apply(cid);
        Pin pin = recursivePin(own.pin());
        if (pin != null) {
            return pin;
        }
        PeerNames peers = services.peers().now();
        // A peer that has not seen an unpin yet names that pin, although another one may contain the block too.
        List<Cid> rejected = new ArrayList<>();
        while (peers != null && rejected.size() < MAX_QUERIES) {
            PinSearchQuery.Found found = ask(peers, new PinSearchQuery.Wanted(cid, List.copyOf(rejected)));
            Cid root = found.pin();
            if (root == null) {
                if (found.absent() && own.absent()) {
                    return null;
                }
                break;
            }
            pin = recursivePin(root);
            if (pin != null) {
                remember(cid, pin);
                return pin;
            }
            rejected.add(root);
        }
        throw new HttpStatusException(
                503,
                "not every peer can tell now whether a pin contains " + cid
                        + "; request it by its path below the root of its pin, or try again later");
    }

    /** Combines the responses of the members. A follower may come and go, so its silence leaves no doubt. */
    private PinSearchQuery.Found ask(PeerNames peers, PinSearchQuery.Wanted wanted) {
        Set<PeerId> followers = peers.live().stream()
                .filter(member -> !member.writes())
                .map(PeerNames.Member::peer)
                .collect(Collectors.toSet());
        List<PeerId> alive = peers.members().stream().filter(peers::isAlive).toList();
        boolean absent = alive.containsAll(peers.offline());
        for (PeerOutcome<PinSearchQuery.Found> outcome :
                services.queries().askUntil(alive, PinSearchQuery.QUERY, wanted, found -> found.pin() != null)) {
            PinSearchQuery.Found found = outcome.response().orElse(null);
            if (found != null && found.pin() != null) {
                return found;
            }
            absent &= found == null ? followers.contains(outcome.peer()) : found.absent();
        }
        return absent ? PinSearchQuery.Found.ABSENT : PinSearchQuery.Found.UNKNOWN;
    }

    private @Nullable Pin recursivePin(@Nullable Cid root) {
        return Optional.ofNullable(root)
                .flatMap(this::servedPin)
                .filter(PinnedContent::isRecursive)
                .orElse(null);
    }

    private void remember(Cid block, Pin pin) {
        if (block.multihash().digestSize() <= MAX_DIGEST_BYTES) {
            links.put(block.multihash(), new Link(block.codec(), pin.cid()));
        }
    }

    /**
     * Limits a source to pinned blocks, given that its reader follows links from a block of the given pin. Below a direct pin, those are the
     * blocks of other pins. The result is for one thread.
     */
    BlockSource within(Pin pin, BlockSource source) {
        if (isRecursive(pin)) {
            return source;
        }
        Set<Cid> belowRecursive = BoundedMap.newSet(MAX_LINKS);
        return cid -> {
            boolean coversLinks = belowRecursive.contains(cid)
                    || (!cid.multihash().equals(pin.cid().multihash()) && isRecursive(require(cid)));
            byte[] data = source.get(cid);
            if (coversLinks) {
                linksOf(cid, data).stream()
                        .filter(child -> child.multihash().digestSize() <= MAX_DIGEST_BYTES)
                        .forEach(belowRecursive::add);
            }
            return data;
        };
    }

    private static List<Cid> linksOf(Cid cid, byte[] data) {
        try {
            return cid.codec() == Cid.RAW ? List.of() : DagLinks.of(cid, data);
        } catch (IllegalArgumentException undecodable) {
            return List.of(); // a block whose links cannot be read can still be served
        }
    }

    /** Remembers the links of the blocks of a pin that are read, because the client may ask for them next. */
    BlockSource remembering(Pin pin, BlockSource source) {
        if (!isRecursive(pin)) {
            return source;
        }
        return cid -> {
            byte[] data = source.get(cid);
            linksOf(cid, data).forEach(child -> remember(child, pin));
            return data;
        };
    }
}
