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
package org.pinion.cli.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.Providers;
import org.pinion.common.migration.Migrations;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordText;

/** A record in an old format becomes the same current one, wherever it comes from. */
class OldRecordsTest {
    private static final byte[] OLD = "{\"buckets\":[\"photos/media\"]}".getBytes(UTF_8);
    private static final byte[] CURRENT = "{\"buckets\":[\"photos/media/\"]}".getBytes(UTF_8);
    private static final RecordChange CHANGE = new RecordChange("access-keys", "PK1", OLD, 5);

    @Test
    void inTheDatastoreItKeepsItsClockAndItsPlaceInTheChangeLog(@TempDir Path folder) {
        try (OpenDatastore store = Providers.one(
                        DatastoreFactory.class, one -> one.name().equals("mvstore"), "mvstore")
                .open(folder, Map.of())) {
            WriteBatch batch = new WriteBatch().delete(Space.META, "store/format".getBytes(UTF_8));
            RecordRows.stageMergeable(batch, CHANGE, 9);
            store.write(batch, Datastore.Durability.SYNC);

            Migrations.run(store, folder, line -> {});

            assertThat(RecordRows.find(store, CHANGE.name()))
                    .extracting(row -> row.change().value(), row -> row.change().clock(), RecordRows.Stored::sequence)
                    .containsExactly(CURRENT, 5L, 9L);
        }
    }

    @Test
    void fromALogOrASnapshot() {
        assertThat(RecordChange.decode(ByteBuffer.wrap(CHANGE.encode())).value())
                .isEqualTo(CURRENT);
    }

    @Test
    void fromABackup() throws IOException {
        RecordText text = Providers.one(RecordText.class);
        String line = text.line(new ClusterRecord(CHANGE.table(), CHANGE.key(), OLD));

        assertThat(text.read(new ByteArrayInputStream(line.getBytes(UTF_8))).take(2))
                .extracting(ClusterRecord::value)
                .containsExactly(CURRENT);
    }
}
