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
package org.pinion.datastore.mvstore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.h2.mvstore.MVStoreException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.StoreFolder;
import org.pinion.spi.datastore.internal.SyncMark;

/** Opens a store for writing once it has passed its {@link MvInspection}. */
final class MvOpener {
    private MvOpener() {}

    /**
     * Opens the store in {@code folder}, which is made when missing.
     *
     * @throws ClusterException {@code STORAGE} if it is in use or damaged
     */
    static MvStore open(Path folder) {
        Path path = folder.resolve(MvEngine.FILE);
        try {
            StoreFolder.create(folder);
            String fault =
                    StoreFolder.isHalfReplaced(folder) ? "its salvage was interrupted" : MvInspection.fault(folder);
            if (fault != null) {
                throw StoreFolder.refusal(folder, fault);
            }
            if (Files.notExists(path)) {
                // The file stays empty until its first fsync, which must not pass for damage after a power loss.
                SyncMark.open(folder, new SyncMark.Position(0, 0)).close();
            }
            MvEngine engine = new MvEngine(path, false);
            try {
                engine.file().sync();
                return new MvStore(folder, engine, SyncMark.open(folder, new SyncMark.Position(engine.version(), 0)));
            } catch (IOException | MVStoreException e) {
                engine.store().closeImmediately();
                throw e;
            }
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot open the datastore in " + path + ": " + e, e);
        } catch (MVStoreException e) {
            throw MvFailures.opening(path, e);
        }
    }
}
