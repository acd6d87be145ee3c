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

import java.io.EOFException;
import java.nio.file.Path;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.internal.StoreFaults;

/** The cluster's view of what MVStore throws. */
final class MvFailures {
    private MvFailures() {}

    /** A failure of {@code what} on the open store in {@code file}. */
    static ClusterException of(String what, Path file, Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (StoreFaults.isOutOfSpace(cause)) {
                return storage(
                        "disk full: nothing more can be written to " + file + "; free some space and retry", failure);
            }
        }
        return storage(what + " the datastore in " + file + " failed: " + text(failure), failure);
    }

    /** A failure to read {@code key}, or unknown keys if it is null. */
    static ClusterException reading(Path file, byte @Nullable [] key, MVStoreException failure) {
        return isCorruption(failure)
                ? new CorruptDataException(
                        "the datastore in " + file + " has corrupt data: " + text(failure), key, failure)
                : of("reading", file, failure);
    }

    /** Whether stored bytes are wrong or gone. */
    static boolean isCorruption(MVStoreException failure) {
        return failure.getErrorCode() == DataUtils.ERROR_FILE_CORRUPT
                || failure.getErrorCode() == DataUtils.ERROR_CHUNK_NOT_FOUND
                || failure.getCause() instanceof EOFException;
    }

    /** A failure to open the store in {@code file}. */
    static ClusterException opening(Path file, RuntimeException failure) {
        return failure instanceof MVStoreException known && known.getErrorCode() == DataUtils.ERROR_FILE_LOCKED
                ? storage("the datastore in " + file + " is in use by another process, or twice by this one", failure)
                : of("opening", file, failure);
    }

    private static String text(Exception failure) {
        return failure.getCause() == null
                ? String.valueOf(failure.getMessage())
                : failure.getMessage() + ": " + failure.getCause().getMessage();
    }

    private static ClusterException storage(String message, Exception cause) {
        return new ClusterException(ErrorCode.STORAGE, message, cause);
    }
}
