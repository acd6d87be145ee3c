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

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.internal.NativeEngine;
import org.pinion.spi.datastore.internal.Salvageable;
import org.rocksdb.util.Environment;

/** Opens the store on a plain class path. */
public final class RocksFactory implements DatastoreFactory, NativeEngine, Salvageable {
    /** For the service loader. */
    public RocksFactory() {}

    @Override
    public String name() {
        return "rocksdb";
    }

    @Override
    public boolean hasLibrary() {
        String library;
        try {
            library = Environment.getJniLibraryFileName("rocksdb");
        } catch (UnsupportedOperationException unknownPlatform) {
            return false;
        }
        // RocksDB names the library for x86-64 for every CPU that it does not know.
        boolean wrongCpu =
                library.contains("linux64") && !Set.of("amd64", "x86_64").contains(System.getProperty("os.arch"));
        return !wrongCpu && Environment.class.getResource("/" + library) != null;
    }

    @Override
    public OpenDatastore open(Path folder, Map<String, Object> settings) {
        return PackingStore.open(folder.resolve(name()), Settings.of(settings), Runnable::run);
    }

    @Override
    public List<String> salvage(Path folder, Map<String, Object> settings, Consumer<String> progress) {
        Path store = folder.resolve(name());
        List<String> report = new ArrayList<>(RocksSalvage.run(store, Settings.of(settings)));
        report.addAll(IndexRebuild.run(store, Settings.of(settings), progress));
        return report;
    }
}
