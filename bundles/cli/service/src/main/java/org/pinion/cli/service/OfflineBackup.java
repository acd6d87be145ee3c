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

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Providers;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.state.internal.OfflineState;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.BackupSeries;
import picocli.CommandLine.Option;

/** The backup of a stopped peer before its state is replaced; a mixin of the commands that do that. */
final class OfflineBackup {
    @Option(names = "--no-backup", description = "do not save the old pins and records first")
    private boolean isUnwanted;

    /**
     * Returns the file with the old pins; empty if nothing had to be saved.
     *
     * @throws CommandFailed if the backup fails
     */
    Optional<Path> save(Path peerFolder, List<Setting> settings, OfflineState state, Datastore store, Privacy privacy) {
        try {
            // The import that was interrupted has made its own backup.
            if (isUnwanted || state.isHalfImported(store) || isClean(store)) {
                return Optional.empty();
            }

            RecordText recordText = Providers.one(RecordText.class);
            Path folder = peerFolder.resolve(value(settings, "cluster.backup.folder"));
            BackupSeries series = new BackupSeries(
                    new FreeSpace(folder),
                    BackupSeries.Kind.REPLACED,
                    Integer.parseInt(value(settings, "cluster.backup.keep")),
                    Providers.one(PinText.class),
                    () -> recordText);
            try (Cursor<SavedRecord> records = RecordRows.saved(store)) {
                return series.save(out -> state.exportTo(store, out, privacy), records) == BackupSeries.Outcome.EMPTY
                        ? Optional.empty()
                        : series.newest();
            }
        } catch (IOException | ClusterException e) {
            throw new CommandFailed(
                    "saving the old pins and records: " + (e instanceof IOException ? e : e.getMessage())
                            + ". Nothing was changed; --no-backup goes on without them",
                    e);
        }
    }

    /** What a cleanup leaves must not push the backup of that cleanup out. */
    private static boolean isClean(Datastore store) {
        return store.scan(Space.PINS, new byte[0], null).take(1).isEmpty() && new RecordPolicies(store).isClean();
    }

    /** The value of a setting as plain text; empty if there is none. */
    static String value(List<Setting> settings, String key) throws IOException {
        for (Setting setting : settings) {
            if (setting.key().equals(key)) {
                try (JsonParser json = new JsonFactory().createParser(setting.value())) {
                    json.nextToken();
                    return json.getValueAsString("");
                }
            }
        }
        return "";
    }
}
