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
package org.pinion.toolkit.internal;

import java.nio.file.Path;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/** Gives a peer the sealing secrets of a backup. A service. Any thread; blocks on the disk. */
public interface SecretRecovery {

    /**
     * Unwraps the sealing secrets among saved records, and changes nothing.
     *
     * @param saved all saved records; the cursor is read to its end
     * @param recoverySecrets separated by white space; empty if the operator gave none
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if one is malformed, or if none belongs to the records
     */
    Plan plan(Cursor<ClusterRecord> saved, String recoverySecrets);

    /**
     * A recovery that has been checked.
     *
     * @param warning what stays sealed, and the next step; empty if nothing does
     * @param store saves the secrets durably, or throws {@code STORAGE}
     */
    record Plan(String warning, Runnable store) {}

    /** Found by {@code ServiceLoader}, for a peer that does not run. */
    interface Offline {
        /** The recovery for the peer whose service.json is in a folder. */
        SecretRecovery of(Path peerFolder);
    }
}
