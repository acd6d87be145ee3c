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
package org.pinion.spi.datastore;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PluginApi;
import org.pinion.spi.flow.Cursor;

/**
 * Stored bytes failed their checksum, or the file that held them is missing or truncated. The code is
 * {@link ErrorCode#STORAGE}. Unlike other storage failures it concerns some rows only, and retrying does not help.
 *
 * <p>Writing or deleting the key replaces the corrupt row. A cursor of {@link Datastore#scan} throws it once for each
 * corrupt row or range of rows, and the next call continues after that.
 */
@PluginApi
public final class CorruptDataException extends ClusterException {
    private static final long serialVersionUID = 1L;

    private final byte @Nullable [] key;

    /**
     * Reports corruption.
     *
     * @param message names the file and what is wrong with it
     * @param key the key of the corrupt row; null if a range of unknown keys is unreadable
     * @param cause the engine's failure, if there is one
     */
    public CorruptDataException(String message, byte @Nullable [] key, @Nullable Throwable cause) {
        super(ErrorCode.STORAGE, message);
        this.key = key == null ? null : key.clone();
        if (cause != null) {
            initCause(cause);
        }
    }

    /** The key of the corrupt row; null if a range of unknown keys is unreadable. */
    public byte @Nullable [] key() {
        return key == null ? null : key.clone();
    }

    /** A scan without its corrupt rows, which the store reports itself. The result must not permit a deletion. */
    public static <T> Cursor<T> skipIn(Cursor<T> scan) {
        return skipIn(scan, () -> {});
    }

    /** As {@link #skipIn(Cursor)}; {@code onSkip} runs for each corrupt row or range of rows. */
    public static <T> Cursor<T> skipIn(Cursor<T> scan, Runnable onSkip) {
        return new Cursor<>() {
            @Override
            public @Nullable T next() {
                while (true) {
                    try {
                        return scan.next();
                    } catch (CorruptDataException corrupt) {
                        onSkip.run();
                    }
                }
            }

            @Override
            public void close() {
                scan.close();
            }
        };
    }
}
