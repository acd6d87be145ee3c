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

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.PinState;

/**
 * Decides whether the cluster or an application of this peer pins a CID, as a root or as a block below one. There is no index from blocks to pins. Instead the
 * links of the blocks that were served are remembered, which is how a client that verifies blocks learns of them, and the peers
 * search their pins for any other. Thread-safe.
 */
final class PinnedContent {
    private static final int MAX_LINKS = 32_768;
    private static final int MAX_DIGEST_BYTES = 64;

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
        Multihash hash = cid.multihash();
        boolean hasTwoVersions =
                cid.codec() == Cid.DAG_PB && hash.code() == Multihash.SHA2_256 && hash.digestSize() == 32;
        if ((pin == null || !isRecursive(pin)) && hasTwoVersions) {
            return pins.apply(cid.version() == 0 ? cid.toV1() : Cid.v0(hash)).orElse(pin);
        }
        return pin;
    }

    /**
     * Returns a pin that contains a block.
     *
     * @throws HttpStatusException 404 if there is none, 429 if the peers are busy with other searches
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
        PeerNames peers = services.peers().now();
        if (peers == null) {
            return null;
        }
        List<PeerId> alive = peers.members().stream().filter(peers::isAlive).toList();
        // A peer that fails or does not know the query has found nothing.
        List<PinSearchQuery.Found> responses = services
                .queries()
                .askUntil(alive, PinSearchQuery.QUERY, new PinSearchQuery.Wanted(cid), found -> found.pin() != null)
                .stream()
                .flatMap(outcome -> outcome.response().stream())
                .toList();
        Pin pin = responses.stream()
                .flatMap(found -> Stream.ofNullable(found.pin()))
                .findFirst()
                .flatMap(this::servedPin)
                .orElse(null);
        if (pin != null) {
            remember(cid, pin);
        } else if (responses.stream().anyMatch(found -> found.busy() != null)) {
            throw new HttpStatusException(429, "too many blocks are being searched for; try again later");
        }
        return pin;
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
