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

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.PinClaims;
import org.pinion.spi.part.Part;

/** Applies {@link PinClaims}: a claimed pin cannot be removed, and a pin that somebody else writes is no longer the claim's. Any thread. */
final class ClaimedPins {
    private final Part<PinClaims> claims;

    ClaimedPins(Part<PinClaims> claims) {
        this.claims = claims;
    }

    /** Refuses to remove a pin that a name needs. */
    void checkRemovable(Cid cid) {
        claim(cid).ifPresent(reason -> {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "cannot unpin " + cid + ": it is " + reason);
        });
    }

    /** A pin that nothing claims, such as one that is restored from the trash, must not be released again. */
    Pin takenOverUnlessClaimed(Pin pin) {
        return isMarked(pin) && claim(pin.cid()).isEmpty() ? takenOver(pin) : pin;
    }

    /** The pin as the caller's own, which stays when its claims end. */
    static Pin takenOver(Pin pin) {
        if (!isMarked(pin)) {
            return pin;
        }
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        metadata.remove(PinClaims.MARKER);
        return pin.withOptions(pin.options().toBuilder().metadata(metadata).build());
    }

    private static boolean isMarked(Pin pin) {
        return pin.options().metadata().containsKey(PinClaims.MARKER);
    }

    private Optional<String> claim(Cid cid) {
        PinClaims present = claims.now();
        return present == null ? Optional.empty() : present.claim(cid);
    }
}
