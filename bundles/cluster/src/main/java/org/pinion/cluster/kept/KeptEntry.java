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
package org.pinion.cluster.kept;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;
import org.pinion.json.model.gc.PeerKeptBytes;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.config.GoDuration;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.text.ReportTexts;

/** {@link KeptBytes} in the response to the query {@code kept.list}. */
public record KeptEntry(
        String kind,
        long count,
        String unit,
        @DocumentField(optional = true) @Nullable Long bytes,
        boolean partial,
        String reason,
        @DocumentField(optional = true) @Nullable Instant until,
        String command) {
    static final KeptEntry NONE = new KeptEntry(PeerKeptBytes.NONE, 0, "block", 0L, false, "", null, "");

    static KeptEntry of(KeptBytes kept) {
        KeptBytes.Amount amount = kept.amount();
        return new KeptEntry(
                kept.kind(),
                amount.count(),
                amount.unit(),
                amount.bytes(),
                amount.partial(),
                kept.reason(),
                kept.until(),
                kept.command());
    }

    static KeptEntry unknown(String reason) {
        return new KeptEntry(PeerKeptBytes.UNKNOWN, 0, "block", null, true, reason, null, "");
    }

    /** An untrusted peer does not get to suggest commands to the operator, and no peer can forge a line of another. */
    PeerKeptBytes toRow(MembershipSnapshot snapshot, MemberState member, Instant now) {
        String advice =
                member.trusted() ? command.replace(KeptBytes.THIS_PEER, PeerArguments.of(snapshot, member.peer())) : "";
        String message = oneLine(member.name() + " " + describe(now))
                + (advice.isEmpty() ? "" : "\n  To end it: " + oneLine(advice));
        boolean isCounted = count > 0 || !partial;
        return new PeerKeptBytes(
                member.peer(),
                member.name(),
                kind,
                isCounted ? count : null,
                isCounted ? unit : null,
                bytes,
                partial,
                reason,
                until,
                advice,
                message);
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }

    private String describe(Instant now) {
        return switch (kind) {
            case PeerKeptBytes.NONE -> "keeps no unpinned content";
            case PeerKeptBytes.UNKNOWN -> "may keep unpinned content: " + reason;
            default -> "keeps " + kind + " (" + amount() + remaining(now) + "): " + reason;
        };
    }

    private String amount() {
        String size = bytes == null ? "unknown size" : ReportTexts.size(bytes);
        return count == 0 ? size : (partial ? "at least " : "") + ReportTexts.count(count, unit) + ", " + size;
    }

    private String remaining(Instant now) {
        return until == null
                ? ""
                : ", for "
                        + GoDuration.format(Duration.ofSeconds(Math.min(
                                Integer.MAX_VALUE, Math.max(0, until.getEpochSecond() - now.getEpochSecond()))));
    }
}
