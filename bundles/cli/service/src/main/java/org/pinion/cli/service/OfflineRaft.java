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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Providers;
import org.pinion.consensus.common.RaftBackups;
import org.pinion.consensus.common.RaftMemberMark;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.state.internal.PinCodec;

/** What {@code state cleanup} and {@code state import} do with the data folder of a stopped Raft peer. */
final class OfflineRaft {

    private final RaftBackups backups;
    private final RaftMemberMark member;

    /** Finds the data folder in the peer's settings. */
    OfflineRaft(Path peerFolder, List<Setting> settings) throws IOException {
        member = new RaftMemberMark(peerFolder);
        String folder = OfflineBackup.value(settings, "consensus.raft.data_folder");
        backups = new RaftBackups(
                folder.isEmpty() ? peerFolder.resolve("raft") : Path.of(folder),
                Integer.parseInt(OfflineBackup.value(settings, "consensus.raft.backups_rotate")));
    }

    /**
     * Saves the pins as {@code raft.old.0}, unless there are none.
     *
     * @throws CommandFailed if that fails
     */
    Optional<Path> savePins(Datastore store) {
        try {
            if (Files.exists(backups.restoredPins())) {
                backups.saveFolder(); // left in place, this backup would replace the pin set at the next start
            }
            return backups.savePins(store, Providers.one(PinCodec.class));
        } catch (IOException e) {
            throw new CommandFailed("saving the old pin set: " + e + "; the pin set is unchanged", e);
        }
    }

    /**
     * Deletes the log, which no longer belongs to the pin set. The files of a Go peer stay.
     *
     * @param imported whether the operator has supplied a pin set, with which even a former member may found a cluster
     */
    void deleteLog(boolean imported) throws IOException {
        backups.deleteLog();
        if (imported) {
            member.delete();
        }
    }
}
