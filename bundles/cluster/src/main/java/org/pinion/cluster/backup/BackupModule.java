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

import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.health.ProblemSource;
import org.pinion.toolkit.internal.BackupSeries;

/** Assembles this package: periodic backups of the pin set, and the {@link PinsetImport} service that restores one. */
public final class BackupModule {
    private final PinsetImporter importer;
    private final PinsetBackupJob backups;

    public BackupModule(LocalPeer peer, PinningModule pinning) {
        importer = new PinsetImporter(peer, pinning, new BackupWriter(peer, BackupSeries.Kind.REPLACED)::save);
        backups = new PinsetBackupJob(peer);
    }

    public void register(Registrations services) {
        services.add(PinsetImport.class, importer);
        services.add(ProblemSource.class, backups);
    }

    public void close() {
        backups.close();
    }
}
