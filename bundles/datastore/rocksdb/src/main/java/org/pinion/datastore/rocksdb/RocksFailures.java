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
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.internal.IoCause;
import org.pinion.spi.datastore.internal.Salvageable;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The cluster's view of what RocksDB and the segments throw. */
final class RocksFailures {
    private RocksFailures() {}

    /** A failure of {@code what} on the open store in {@code folder}. */
    static ClusterException of(String what, Path folder, Exception failure) {
        Status status = failure instanceof RocksDBException engine ? engine.getStatus() : null;
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace || StoreFaults.isOutOfSpace(failure)) {
            return storage(
                    "disk full: nothing more can be written to " + folder
                            + "; free some space or raise the quota, and retry",
                    failure);
        }
        // The Java binding has no code for a compaction that the engine refuses because it would not fit.
        if (status != null && status.getCode() == Status.Code.Undefined && what.equals("compacting")) {
            return noRoomToCompact(folder);
        }
        IoCause cause = IoCause.of(failure);
        return storage(
                what + " the datastore in " + folder + " failed: " + failure.getMessage()
                        + (cause == IoCause.OTHER ? "" : "; " + cause.advice()),
                failure);
    }

    static ClusterException noRoomToCompact(Path folder) {
        return new ClusterException(
                ErrorCode.STORAGE,
                "compacting the datastore in " + folder + " needs more room than its disk has;"
                        + " remove other files from this disk, or enlarge it, and retry");
    }

    /** A failure to read {@code key}, or unknown keys if it is null. */
    static ClusterException reading(Path folder, byte @Nullable [] key, Exception failure) {
        return isCorruption(failure)
                ? new CorruptDataException(
                        "the datastore in " + folder + " has corrupt data: " + failure.getMessage(), key, failure)
                : of("reading", folder, failure);
    }

    /** Whether stored bytes are wrong or gone, as opposed to a failure that may pass, such as too many open files. */
    static boolean isCorruption(Exception failure) {
        Status status = failure instanceof RocksDBException engine ? engine.getStatus() : null;
        return failure instanceof BlockFiles.DamagedFileException
                || (status != null && status.getCode() == Status.Code.Corruption)
                || (status != null && mentions(failure, "No such file"));
    }

    /** A failure to open the store in {@code folder}. */
    static ClusterException opening(Path folder, Exception failure) {
        if (mentions(failure, "/LOCK:") || mentions(failure, "lock hold by")) {
            return inUse(folder);
        }
        if (isCorruption(failure)) {
            return storage(
                    "the datastore in " + folder + " is damaged (" + failure.getMessage() + "); run \""
                            + Salvageable.COMMAND + "\", which keeps what is readable and deletes nothing",
                    failure);
        }
        return of("opening", folder, failure);
    }

    static ClusterException inUse(Path folder) {
        return new ClusterException(
                ErrorCode.STORAGE,
                "the datastore in " + folder + " is in use by another process, or twice by this one");
    }

    private static boolean mentions(Exception failure, String text) {
        @Nullable String message = failure.getMessage();
        return message != null && message.contains(text);
    }

    private static ClusterException storage(String message, Exception cause) {
        return new ClusterException(ErrorCode.STORAGE, message, cause);
    }
}
