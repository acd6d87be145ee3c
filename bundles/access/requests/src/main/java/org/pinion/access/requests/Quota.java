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
package org.pinion.access.requests;

import java.nio.charset.StandardCharsets;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.toolkit.text.ReportTexts;

/** The limits of a user. Each is a number, {@link #UNLIMITED} or {@link #DEFAULT}. */
record Quota(long bytes, long pins, long unfinished) {
    static final long UNLIMITED = -1;

    /** The limit is that of the default quota. */
    static final long DEFAULT = -2;

    static final Quota NONE = new Quota(UNLIMITED, UNLIMITED, UNLIMITED);
    static final Quota INHERITED = new Quota(DEFAULT, DEFAULT, DEFAULT);

    /** This quota with the limits that it leaves open taken from another. */
    Quota or(Quota fallback) {
        return new Quota(
                bytes == DEFAULT ? fallback.bytes : bytes,
                pins == DEFAULT ? fallback.pins : pins,
                unfinished == DEFAULT ? fallback.unfinished : unfinished);
    }

    /**
     * Checks a change of usage. One that takes no more of a resource passes even if the user is over that limit.
     *
     * @throws QuotaExceededException if it does not fit
     */
    void check(String user, Usage used, Usage change) {
        if (pins != UNLIMITED && change.pins() > 0 && used.pins() + change.pins() > pins) {
            throw exceeded(user, "pins", used.pins() + " of " + pins + " allowed pins are used; unpin something");
        }
        // Content of unknown size needs at least one byte.
        boolean grows = change.bytes() > 0 || change.unfinished() > 0;
        checkBytes(
                user,
                used.allBytes(),
                grows ? change.bytes() + Math.max(0, change.unfinished()) : 0,
                change.bytes() > 0);
        if (unfinished != UNLIMITED
                && change.unfinished() > 0
                && used.unfinished() + change.unfinished() > unfinished) {
            throw exceeded(
                    user,
                    "unfinished",
                    used.unfinished() + " of " + unfinished
                            + " allowed pins are unfinished; wait for them or unpin some");
        }
    }

    /** The usage with its counts no higher than their limits. */
    Usage cap(Usage used) {
        return new Usage(
                used.bytes(),
                used.replacedBytes(),
                pins == UNLIMITED ? used.pins() : Math.min(used.pins(), pins),
                unfinished == UNLIMITED ? used.unfinished() : Math.min(used.unfinished(), unfinished));
    }

    /** Checks that more bytes fit; {@code isKnown} says whether the message may name their number. */
    void checkBytes(String user, long used, long more, boolean isKnown) {
        if (bytes != UNLIMITED && more > 0 && more > bytes - used) {
            throw exceeded(
                    user,
                    "bytes",
                    used + " of " + bytes + " allowed bytes are used"
                            + (isKnown ? ", and the content needs at least " + more + " more" : "")
                            + "; unpin something");
        }
    }

    /** Whether a user's trash is so large that the user may write nothing new. */
    boolean isFilledBy(long trashBytes) {
        return bytes != UNLIMITED && trashBytes > 0 && trashBytes >= bytes;
    }

    void checkTrash(String user, long trashBytes) {
        if (isFilledBy(trashBytes)) {
            throw exceeded(
                    user,
                    "trash",
                    "what " + user + " has deleted or replaced takes " + ReportTexts.size(trashBytes)
                            + " in the trash, and the limit is " + ReportTexts.size(bytes)
                            + "; give it up for good with \"ipfs-cluster-ctl trash empty --user " + user
                            + "\", which needs the role own, or wait until it leaves the trash");
        }
    }

    private static QuotaExceededException exceeded(String user, String resource, String text) {
        return new QuotaExceededException(
                "the quota of " + user + " is exceeded: " + text + ", or ask an administrator for a larger quota",
                resource);
    }

    /** As the text {@code bytes,pins,unfinished}. */
    byte[] encode() {
        return (bytes + "," + pins + "," + unfinished).getBytes(StandardCharsets.US_ASCII);
    }

    static Quota decode(byte[] value) {
        String[] limits = new String(value, StandardCharsets.US_ASCII).split(",", -1);
        return new Quota(Long.parseLong(limits[0]), Long.parseLong(limits[1]), Long.parseLong(limits[2]));
    }
}
