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

import java.util.List;
import java.util.Map;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.datastore.internal.DiskSetting;

/**
 * Bounds of the store. The section may carry the keys of any of the reference's engines: those are not ours and are
 * passed over.
 *
 * @param cacheBytes memory for blocks that were read; 0 derives it from the store and the machine
 * @param writeBufferBytes memory for rows that are not in a file yet, all spaces together
 * @param maxOpenFiles table files held open
 * @param disks where blocks are kept; empty for the folder of the store
 */
record Settings(long cacheBytes, long writeBufferBytes, int maxOpenFiles, List<DiskSetting> disks) {
    /** What counts for who opens a store without a section. */
    static final Settings DEFAULT = new Settings(0, 48L << 20, 256);

    Settings(long cacheBytes, long writeBufferBytes, int maxOpenFiles) {
        this(cacheBytes, writeBufferBytes, maxOpenFiles, List.of());
    }

    Settings withDisks(List<DiskSetting> changed) {
        return new Settings(cacheBytes, writeBufferBytes, maxOpenFiles, changed);
    }

    /** Reads the section's properties; its ranges were checked with the file. */
    static Settings of(Map<String, ?> properties) {
        return new Settings(
                number(properties, "cache.bytes", DEFAULT.cacheBytes),
                number(properties, "write.buffer.bytes", DEFAULT.writeBufferBytes),
                (int) number(properties, "max.open.files", DEFAULT.maxOpenFiles),
                properties.containsKey("disks")
                        ? DiskSetting.parseAll(SectionValues.of(properties).texts("disks"))
                        : List.of());
    }

    private static long number(Map<String, ?> properties, String key, long otherwise) {
        return properties.get(key) instanceof Number number ? number.longValue() : otherwise;
    }
}
