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
package org.pinion.cluster.pinning;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterSettings;

/**
 * Validates pins and fills in their options. Pure. A refusal has the reference's text, and an error code that maps to
 * the reference's HTTP status.
 */
public final class PinRules {
    static final String NOT_PINNED = "pin is not part of the pinset";

    private PinRules() {}

    /** Refuses writes on a peer in follower mode. */
    public static void checkWritable(ClusterSettings settings) {
        if (settings.followerMode()) {
            throw refused("this peer is configured to be in follower mode. Write operations are disabled");
        }
    }

    /**
     * Validates a pin and returns it with default options and a timestamp. A pin that is allocated everywhere loses its
     * allocations.
     */
    static Pin prepare(Pin pin, @Nullable Pin existing, ClusterSettings settings, Instant now) {
        PinOptions options = settings.withDefaults(pin.options());
        Pin prepared = pin.withOptions(options).withTimestamp(now);
        if (prepared.isEverywhere()) {
            prepared = prepared.withAllocations(List.of());
        }
        Instant end = options.expireAt();
        if (end != null && end.getEpochSecond() > 0 && !end.isAfter(now)) {
            throw refused("pin.ExpireAt set before current time");
        }
        if (existing != null) {
            checkRepin(prepared, existing);
        }
        return prepared;
    }

    static void checkSameType(Pin pin, @Nullable Pin existing) {
        if (existing != null && existing.type() != pin.type()) {
            throw refused("cannot repin CID with different tracking method, clear state with pin rm to proceed. New: "
                    + pin.type().text() + ". Was: " + existing.type().text());
        }
    }

    private static void checkRepin(Pin pin, Pin existing) {
        checkSameType(pin, existing);
        checkStaysRecursive(pin, existing);
        switch (pin.type()) {
            case DATA -> check(pin.reference() == null, "data pins should not reference other pins");
            case SHARD -> check(pin.maxDepth() == 1, "shard pins have depth 1");
            case CLUSTER_DAG ->
                check(
                        pin.maxDepth() == 0 && pin.reference() != null,
                        "cluster DAG pins are direct and refer to a meta pin");
            case META ->
                check(
                        pin.allocations().isEmpty() && pin.reference() != null,
                        "meta pins have no allocations and refer to a cluster DAG");
            case BAD -> throw refused("unrecognized pin type");
        }
    }

    /** Refuses to replace a recursive pin by a direct one. */
    static void checkStaysRecursive(Pin pin, @Nullable Pin existing) {
        if (existing != null && makesDirect(pin, existing)) {
            throw refused("cannot repin a CID which is already pinned in recursive mode (new pin is pinned as direct)."
                    + " Unpin it first.");
        }
    }

    /** Whether a direct pin would replace a recursive one. */
    private static boolean makesDirect(Pin pin, Pin existing) {
        return PinMode.ofDepth(existing.maxDepth()) == PinMode.RECURSIVE
                && pin.type() == PinType.DATA
                && (pin.options().mode() == PinMode.DIRECT || pin.maxDepth() == 0);
    }

    /** The pin that {@code pin update} creates: a copy of {@code source} for other content. */
    static Pin update(Pin source, Cid cid, PinOptions wishes, Instant now) {
        if (source.type() != PinType.DATA) {
            throw refused("this pin type cannot be updated");
        }
        PinOptions.Builder options = source.options().toBuilder().pinUpdate(source.cid());
        if (!wishes.name().isEmpty()) {
            options.name(wishes.name());
        }
        Instant end = wishes.expireAt();
        if (end != null && end.isAfter(now)) {
            options.expireAt(end);
        }
        return new Pin(
                cid, source.type(), source.allocations(), source.maxDepth(), source.reference(), now, options.build());
    }

    public static ClusterException notPinned() {
        return new ClusterException(ErrorCode.NOT_FOUND, NOT_PINNED);
    }

    /** The reference responds to all of these with status 500. */
    static ClusterException refused(String text) {
        return new ClusterException(ErrorCode.INTERNAL, text);
    }

    private static void check(boolean fine, String text) {
        if (!fine) {
            throw refused(text);
        }
    }
}
