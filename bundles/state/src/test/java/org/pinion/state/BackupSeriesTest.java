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
package org.pinion.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.SavedRecord;
import org.pinion.toolkit.internal.BackupSeries;

/** The bounds of the backups, with the real formats of their files. */
class BackupSeriesTest {
    private static final long RESERVE = 64L << 20;

    @TempDir
    Path folder;

    private long available = 1L << 30;

    private void save(int day) throws IOException {
        FreeSpace disk = new FreeSpace(folder, () -> new FreeSpace.Room(RESERVE + available, 1L << 40));
        ClusterRecord record = new ClusterRecord("days", "day " + day, new byte[0]);
        assertThat(new BackupSeries(disk, BackupSeries.Kind.SCHEDULED, 7, new JsonPinText(), JsonRecordText::new)
                        .save(out -> 0, Cursor.of(List.of(new SavedRecord(record, "")))))
                .isEqualTo(BackupSeries.Outcome.SAVED);
    }

    @Test
    void backupsAreBoundedInNumberAndGiveWayOnATightDisk() throws IOException {
        for (int day = 0; day < 9; day++) {
            save(day);
        }
        assertThat(folder.toFile().list()).hasSize(2 * 7);

        available = 100;
        save(9);

        assertThat(folder.toFile().list())
                .containsExactlyInAnyOrder(
                        "pins.0.jsonl.gz", "pins.0.jsonl.gz.records", "pins.1.jsonl.gz", "pins.1.jsonl.gz.records");
    }

    @Test
    void aBackupLeavesTheReserveOfAFullDiskAloneAndKeepsTheEarlierOnes() throws IOException {
        save(0);
        available = 0;

        assertThatThrownBy(() -> save(1)).hasMessageContaining("disk full");

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("pins.0.jsonl.gz", "pins.0.jsonl.gz.records");
    }
}
