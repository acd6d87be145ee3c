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
package org.pinion.names.common.switching;

import java.util.List;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.ReleasePlan;
import org.pinion.names.common.store.VersionDetails;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.PinOptions;
import org.pinion.spi.stored.StorageStatus;

/** What the client of a switch has to know although it has succeeded. Pure. */
final class SwitchWarnings {
    private SwitchWarnings() {}

    /** Says which version stays, and how to go on; empty unless the new version has shrunk, or may have. */
    static String shrunk(NameVersion version, NameVersion previous, long previousBytes, VersionHistory after) {
        List<NameVersion> kept = after.keptVersions();
        if (!version.notes().isSuspect() || kept.isEmpty()) {
            return "";
        }
        NameVersion good = kept.get(ReleasePlan.lastGood(kept));
        long goodBytes =
                good.id().equals(previous.id()) ? previousBytes : good.notes().bytes();
        String label = after.details(good).label();
        String arguments = after.pinName(version.policy()) + " " + label;
        if (version.notes().size() == VersionNotes.Size.UNKNOWN) {
            return "Warning: the size of this version or of " + label + " is not known yet, so " + label
                    + " stays pinned until it is known that the content has not shrunk. \"versions rm " + arguments
                    + "\" releases it now.";
        }
        return "Warning: this version has only " + version.notes().bytes() + " bytes, and " + label + " has "
                + (goodBytes < 0 ? "many more" : goodBytes) + ", so " + label
                + " stays pinned until a version of a similar size follows."
                + " If the source has failed, \"versions rollback " + arguments + "\" goes back to it."
                + " If the content has shrunk on purpose, \"versions rm " + arguments + "\" releases it.";
    }

    /** The copies that a version has or is still getting, up to its own maximum. */
    static int expectedCopies(StorageStatus copies, VersionPolicy policy) {
        int expected = copies.complete()
                + (int) copies.missing().stream().filter(copy -> !copy.failed()).count();
        int max = policy.terms().replicationMax();
        return max > 0 ? Math.min(expected, max) : expected;
    }

    /** Empty unless a version has ended with fewer copies than the one before, and has not asked for that. */
    static String fewerCopies(NameVersion version, NameVersion previous) {
        VersionDetails now = version.details();
        VersionDetails before = previous.details();
        PinOptions terms = version.policy().terms();
        PinOptions earlier = previous.policy().terms();
        if (now == null
                || before == null
                || now.copies() >= before.copies()
                || terms.replicationMin() != earlier.replicationMin()
                || terms.replicationMax() != earlier.replicationMax()) {
            return "";
        }
        return "Warning: this version has " + now.copies() + (now.copies() == 1 ? " copy" : " copies") + ", and "
                + before.label() + " had " + before.copies() + "; \"status " + version.cid()
                + "\" shows which peers are full or offline.";
    }

    /** Empty unless the majority of the members was out of reach. */
    static String withoutMajority(NameStore.Appended appended) {
        String unacknowledged = appended.isAtMajority()
                ? ""
                : "Warning: no majority of the members has this version yet, so it is lost if this peer is lost or removed now. ";
        String pending = appended.version().policy().inheritance().isPending()
                ? "This peer may lack the history, so earlier versions stay until it has caught up; --keep releases them at once."
                : "";
        return (unacknowledged + pending).strip();
    }
}
