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
package org.pinion.config.schema;

import java.util.Set;

/** The section names that IPFS Cluster's files and flags give a meaning to. The keys of these sections are in their bundles. */
public final class SectionNames {
    /** The engine that serves IPFS Cluster's datastore names. */
    public static final String DEFAULT_ENGINE = "rocksdb";

    /** IPFS Cluster's datastores. Their own data is never opened. */
    public static final Set<String> GO_DATASTORES = Set.of("badger", "badger3", "leveldb", "pebble");

    /** Pinion's datastores. */
    public static final Set<String> ENGINES = Set.of("rocksdb", "mvstore");

    /** Components of early IPFS Cluster versions, which are accepted and ignored. */
    public static final Set<String> OBSOLETE =
            Set.of("monitor.monbasic", "allocator.ascendalloc", "allocator.descendalloc", "allocator.metricalloc");

    private SectionNames() {}

    /** Returns the implementation that serves the datastore section of this name. */
    public static String engine(String name) {
        return GO_DATASTORES.contains(name) ? DEFAULT_ENGINE : name;
    }
}
