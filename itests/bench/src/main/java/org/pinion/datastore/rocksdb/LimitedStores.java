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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.pinion.itests.testkit.LimitedDisk;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.internal.DiskSetting;

/** Opens stores on slow disks for a benchmark. It is in the datastore's package, because no setting slows a disk down. */
@NullMarked
public final class LimitedStores {
    private LimitedStores() {}

    /** Opens a store whose data disks are each a {@link LimitedDisk}. {@code flusher} needs two threads for each. */
    public static OpenDatastore open(Path folder, List<DiskSetting> disks, long bytesPerSecond, Executor flusher) {
        StoreIo io = new StoreIo(flusher, disk -> limitedTo(new LimitedDisk(bytesPerSecond)));
        return PackingStore.open(folder, Settings.DEFAULT.withDisks(disks), io, false);
    }

    private static FileLayer limitedTo(LimitedDisk disk) {
        return new FileLayer() {
            @Override
            public <T> T call(Access access, Path path, Call<T> call) throws IOException {
                if (access == Access.SYNC) {
                    disk.writeBack(path);
                }
                return call.run();
            }
        };
    }
}
