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
package org.pinion.cluster.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.toolkit.internal.BackupSeries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers which state the newest backup has, so that an unchanged one is not read again. Blocks on the disk. */
final class BackupStamp {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final SingleRow<byte[]> ROW = SingleRow.derived(
            Space.META,
            "cluster/backup",
            ColumnCodec.BYTES.describedAs("lines of text"),
            "the state that the newest scheduled backup has");

    private final Part<Datastore> store;
    private final Part<PinChanges> pins;
    private final Part<ClusterRecords> records;

    BackupStamp(LocalPeer peer) {
        store = peer.part(Datastore.class);
        pins = peer.part(PinChanges.class);
        records = peer.part(ClusterRecords.class);
    }

    /** A text that changes with every pin and record; null if their components keep no logs. */
    @Nullable
    String revision() {
        PinChanges changes = pins.now();
        if (changes == null || !(records.now() instanceof RecordChanges log)) {
            return null;
        }
        PinChanges.Position end = changes.end();
        return end.epoch() + " " + end.sequence() + " " + log.nextChange();
    }

    /** Whether a backup has this revision, and its files were neither changed nor removed since. */
    boolean matches(@Nullable String revision, Path backup) throws IOException {
        try {
            return revision != null && Arrays.equals(ROW.get(store.get()), stamp(revision, backup));
        } catch (CorruptDataException damaged) {
            return false;
        }
    }

    /** Stores the revision that was current before the backup was read. */
    void save(@Nullable String revision, Path backup) throws IOException {
        if (revision == null) {
            return;
        }
        try {
            store.get()
                    .write(
                            new WriteBatch(Purpose.RECORDS).put(ROW, stamp(revision, backup)),
                            Datastore.Durability.LATER);
        } catch (ClusterException e) {
            LOG.debug("the next backup reads the pin set even if it is unchanged: {}", e.getMessage());
        }
    }

    private static byte[] stamp(String revision, Path backup) throws IOException {
        return String.join("\n", revision, describe(backup), describe(BackupSeries.recordsOf(backup)))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String describe(Path file) throws IOException {
        return Files.exists(file) ? file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file) : "";
    }
}
