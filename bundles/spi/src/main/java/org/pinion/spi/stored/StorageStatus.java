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
package org.pinion.spi.stored;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * The copies of a pin on the peers that count.
 *
 * @param complete how many of them have a complete, fsynced copy
 * @param required how many copies the pin needs; at least 1
 * @param missing those of them that lack their copy
 * @param offline the names of the members that get a copy when they return, and are not waited for
 */
public record StorageStatus(int complete, int required, List<MissingCopy> missing, List<String> offline) {
    /** Copies the lists. */
    public StorageStatus {
        missing = List.copyOf(missing);
        offline = List.copyOf(offline);
    }

    /**
     * A peer that should have a copy and has none.
     *
     * @param name its {@code peername}
     * @param reason such as "fetching", or the error of its last attempt
     * @param failed whether an attempt has failed, as opposed to being queued or running
     */
    public record MissingCopy(PeerId peer, String name, String reason, boolean failed) {}

    /** Whether the pin has its minimum of copies. */
    public boolean isStored() {
        return complete >= required;
    }

    /** Whether the minimum cannot be reached without a peer that has failed. The cluster keeps trying nevertheless. */
    public boolean hasFailed() {
        long failed = missing.stream().filter(MissingCopy::failed).count();
        return failed > 0 && complete + missing.size() - failed < required;
    }

    /** Whether the pin needs two copies, and all peers but one have failed. */
    public boolean isLimitedToOneCopy() {
        return required == 2
                && complete + missing.stream().filter(copy -> !copy.failed()).count() == 1
                && hasFailed();
    }

    /** The failure of a wait that ends with this status: {@code STORAGE} if it {@linkplain #hasFailed has failed}, else {@code TIMEOUT}. */
    public ClusterException notStored(Cid cid, Duration waited) {
        String advice = "; \"ipfs-cluster-ctl status " + cid + "\" shows what the peers do next";
        String time = waited.toMillisPart() == 0 ? waited.toSeconds() + "s" : waited.toMillis() + "ms";
        return hasFailed()
                ? new ClusterException(ErrorCode.STORAGE, cid + " is not stored: " + this + advice)
                : new ClusterException(ErrorCode.TIMEOUT, cid + " is not stored after " + time + ": " + this + advice);
    }

    /** The status for people, such as "1 of 2 required copies; waiting for B (fetching)". */
    @Override
    public String toString() {
        String copies = complete + " of " + (required + offline.size())
                + (offline.isEmpty() ? " required copies" : " copies (offline: " + String.join(", ", offline) + ")");
        if (isStored() || missing.isEmpty()) {
            return copies;
        }
        // Every command that waits shows this, also one without those options.
        String advice = isLimitedToOneCopy()
                ? "; start another member or free its space, or accept one copy by giving --min-copies 1 --max-copies 3"
                        + " to \"add\", \"pin add\", \"pin set\", \"publish\" or \"buckets set\""
                : "";
        return missing.stream()
                .map(copy -> copy.name() + " (" + copy.reason() + ")")
                .collect(Collectors.joining(", ", copies + "; waiting for ", advice));
    }
}
