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
package org.pinion.spi.owner;

import org.pinion.spi.stored.StorageStatus;

/**
 * Something in a backup that an import has not brought back, or not with its minimum of copies.
 *
 * @param label what its user calls it, such as {@code photos/a.txt}
 * @param reason a clause that says why
 * @param isUpToRecords whether an import of the backup's cluster records decides it again, and then reports it itself
 */
public record NotRestored(String label, String reason, boolean isUpToRecords) {
    /** The reason for content that has returned, and is not stored yet. */
    public static String lacksCopies(StorageStatus copies) {
        return "it is listed, but has only " + copies.complete() + " of " + copies.required()
                + " required copies; the members make the others when they can, so start those that are offline,"
                + " and repeat the import until it succeeds";
    }

    @Override
    public String toString() {
        return label + ": " + reason;
    }
}
