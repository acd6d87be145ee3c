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
package org.pinion.spi.privacy;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Who may get some content, or who gets the content of a peer.
 *
 * @param isPrivate whether only the trusted members may
 * @param swarm the {@link #fingerprint} of the key of a private IPFS network to which it is confined; empty if there is none
 */
public record Privacy(boolean isPrivate, String swarm) {
    /** Anybody who knows a CID. */
    public static final Privacy PUBLIC = new Privacy(false, "");

    /** The trusted members. */
    public static final Privacy PRIVATE = new Privacy(true, "");

    private static final String SWARM_PREFIX = "swarm-";
    private static final int FINGERPRINT_BYTES = 6;

    /** The nodes that have the swarm key with a fingerprint, or anybody if that is empty. */
    public static Privacy ofSwarm(String fingerprint) {
        return new Privacy(false, fingerprint);
    }

    /** Identifies a key in hexadecimal without revealing it; empty for an empty key. */
    public static String fingerprint(String hexKey) {
        byte[] text = ("pinion privacy " + hexKey.toLowerCase(Locale.ROOT)).getBytes(StandardCharsets.UTF_8);
        return hexKey.isEmpty()
                ? ""
                : HexFormat.of().formatHex(Multihash.sha256(text).digest(), 0, FINGERPRINT_BYTES);
    }

    /** Reads a {@link #text}. Any other text counts as private, because it may be a restriction of a later release. */
    public static Privacy parse(String text) {
        if (text.matches(SWARM_PREFIX + "[0-9a-f]{1,64}")) {
            return ofSwarm(text.substring(SWARM_PREFIX.length()));
        }
        return text.isEmpty() ? PUBLIC : PRIVATE;
    }

    /** {@code private}, or else {@code swarm-FINGERPRINT}; empty for public content. */
    public String text() {
        if (isPrivate) {
            return "private";
        }
        return swarm.isEmpty() ? "" : SWARM_PREFIX + swarm;
    }

    /** Whether anybody may get the content, which is true neither of a private cluster nor of one with a swarm key. */
    public boolean isPublic() {
        return equals(PUBLIC);
    }

    /** Whether a peer with this privacy gives some content to nobody who may not get it. */
    public boolean protects(Privacy content) {
        return isPrivate || (!content.isPrivate && (content.swarm.isEmpty() || content.swarm.equals(swarm)));
    }

    /** The privacy that protects both this content and the other. Two different swarms have only the members in common. */
    public Privacy and(Privacy other) {
        if (protects(other)) {
            return this;
        }
        return other.protects(this) ? other : PRIVATE;
    }

    /**
     * Refuses to import pins that this peer would give to others than their own cluster did.
     *
     * @param remedy how the caller makes this peer private, as an imperative clause
     * @throws ClusterException {@code FORBIDDEN} unless this {@link #protects} them
     */
    public void checkImport(Privacy pins, String remedy) {
        if (!protects(pins)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "nothing was imported: the pins are from "
                            + (pins.isPrivate ? "a private cluster" : "a cluster with a swarm key that this peer lacks")
                            + ", and this one would publish their content; " + remedy + ", and import again");
        }
    }
}
