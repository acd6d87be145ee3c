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

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;

/**
 * The rows of one space. The engine cannot change a page that it cannot read, so changes to keys of a corrupt page go
 * into a second map, the overlay, which takes precedence. A value there starts with 1; an empty one is a tombstone. The
 * caller holds the store's use lock.
 */
final class SpaceMap {
    private static final byte[] TOMBSTONE = {};

    private final MVStore engine;
    private final String overlayName;
    private final MVMap<byte[], byte[]> rows;
    private volatile @Nullable MVMap<byte[], byte[]> overlay;

    SpaceMap(MVStore engine, Space space) {
        this.engine = engine;
        String name = space.name().toLowerCase(Locale.ROOT);
        overlayName = name + ".overlay";
        rows = open(name);
        overlay = engine.hasMap(overlayName) ? open(overlayName) : null;
    }

    private MVMap<byte[], byte[]> open(String name) {
        return engine.openMap(
                name,
                new MVMap.Builder<byte[], byte[]>()
                        .keyType(BoundedBytes.INSTANCE)
                        .valueType(BoundedBytes.INSTANCE));
    }

    MVMap<byte[], byte[]> rows() {
        return rows;
    }

    /** Null unless a write has met a corrupt page. */
    @Nullable
    MVMap<byte[], byte[]> overlay() {
        return overlay;
    }

    /** The value that an entry of the overlay stands for; null for a tombstone. */
    static byte @Nullable [] valueOf(byte[] entry) {
        return entry.length == 0 ? null : Arrays.copyOfRange(entry, 1, entry.length);
    }

    /** The array may be the engine's own. */
    byte @Nullable [] get(byte[] key) {
        byte[] entry = overlay == null ? null : overlay.get(key);
        return entry == null ? rows.get(key) : valueOf(entry);
    }

    /** Sets a value, or removes the key if it is null. */
    void set(byte[] key, byte @Nullable [] value) {
        try {
            if (value == null) {
                rows.remove(key);
            } else {
                rows.put(key, value);
            }
            if (overlay != null) {
                overlay.remove(key);
            }
        } catch (MVStoreException e) {
            if (!MvFailures.isCorruption(e)) {
                throw e;
            }
            if (overlay == null) {
                overlay = open(overlayName);
            }
            overlay.put(
                    key,
                    value == null
                            ? TOMBSTONE
                            : ByteBuffer.allocate(1 + value.length)
                                    .put((byte) 1)
                                    .put(value)
                                    .array());
        }
    }

    /** The unknown keys of a corrupt page stay, and still read as corrupt. */
    void removeRange(byte[] from, byte[] to) {
        SpaceScan scan = new SpaceScan(this, from, to);
        while (true) {
            try {
                Row row = scan.next();
                if (row == null) {
                    return;
                }
                set(row.key(), null);
            } catch (MVStoreException e) {
                if (!MvFailures.isCorruption(e)) {
                    throw e;
                }
            }
        }
    }
}
