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
package org.pinion.cli.launcher;

import java.util.ServiceLoader;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.internal.NativeEngine;

/** Chooses the datastore of a new peer. */
public final class DefaultDatastore {
    /** The datastore in pure Java. */
    public static final String PORTABLE = "mvstore";

    private DefaultDatastore() {}

    /** Returns {@code pebble}, which means RocksDB, or {@value #PORTABLE} with a notice if RocksDB cannot run here. */
    public static String choose(Surroundings surroundings) {
        if (hasRocksDb()) {
            return "pebble";
        }
        surroundings.err().println(missingLibrary() + ": using the datastore " + PORTABLE + " instead.");
        return PORTABLE;
    }

    /** Warns that a datastore other than {@value #PORTABLE} will not open, if RocksDB cannot run here. */
    public static void warnWithoutRocksDb(Surroundings surroundings) {
        if (!hasRocksDb()) {
            surroundings
                    .err()
                    .println("warning: " + missingLibrary()
                            + ": the peer starts only if its configuration names the datastore " + PORTABLE + ".");
        }
    }

    private static boolean hasRocksDb() {
        for (DatastoreFactory factory : ServiceLoader.load(DatastoreFactory.class)) {
            if (factory.name().equals("rocksdb") && factory instanceof NativeEngine engine) {
                return engine.hasLibrary();
            }
        }
        return true;
    }

    private static String missingLibrary() {
        return "RocksDB has no native library for " + System.getProperty("os.name") + " "
                + System.getProperty("os.arch") + " in this distribution";
    }
}
