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
import java.nio.file.Path;
import java.time.Instant;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.records.StateSnapshot;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.BackupSeries;
import org.pinion.toolkit.internal.ClusterPrivacy;

/** Saves the state of this running peer in one {@link BackupSeries}. Thread-safe; blocks on the disk. */
final class BackupWriter {
    private final BackupSeries.Kind series;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<PeerFolder> peerFolder;
    private final Part<Consensus> consensus;
    private final Part<PinState> state;
    private final Part<ClusterRecords> records;
    private final Part<PinText> pinText;
    private final Part<RecordText> recordText;
    private final Part<ClusterPrivacy> privacy;

    BackupWriter(LocalPeer peer, BackupSeries.Kind series) {
        this.series = series;
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        peerFolder = peer.part(PeerFolder.class);
        consensus = peer.part(Consensus.class);
        state = peer.part(PinState.class);
        records = peer.part(ClusterRecords.class);
        pinText = peer.part(PinText.class);
        recordText = peer.part(RecordText.class);
        privacy = peer.part(ClusterPrivacy.class);
    }

    Path folder() {
        return peerFolder.get().root().resolve(config.get().backups().folder());
    }

    synchronized BackupSeries.Outcome save() throws IOException {
        // While the consensus restarts, the cluster would seem to have no records.
        var unused = consensus.get();
        PinState pins = state.get();
        PinText text = pinText.get();
        Privacy ofPins = privacy.get().ofContent();
        Instant now = executors.clock().instant();
        BackupSeries files = new BackupSeries(
                new FreeSpace(folder()), series, config.get().backups().keep(), text, recordText::get);
        try (StateSnapshot snapshot = StateSnapshot.of(records.now(), () -> pins.list(null))) {
            return files.save(
                    BackupSeries.Lines.of(snapshot.pins(), pin -> text.line(OwnerMarks.asExported(pin, now), ofPins)),
                    snapshot.records());
        }
    }
}
