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
package org.pinion.names.common.switching;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.stored.StorageStatus;

/** What a namespace adds to one {@link VersionSwitch}. Called on the switch's thread; may block. */
public interface SwitchRules {
    /**
     * Whether the name may switch as far as these rules are concerned. It is asked after every look at the copies.
     *
     * @throws ClusterException to give the attempt up
     */
    boolean allows(StorageStatus copies, Duration timeLeft, BooleanSupplier isCancelled);

    /** Whether the name returns to one of its earlier versions. */
    boolean isRollback();

    /** The quota that the new version has to fit into; empty if none applies. */
    Optional<VersionQuota.Budget> budget(VersionHistory history, PublishAttempt attempt);

    /**
     * Writes the version, which switches the name.
     *
     * @param copies for its {@link org.pinion.names.common.store.VersionDetails}
     * @param bytes for its {@link org.pinion.names.common.store.VersionNotes}
     * @throws HttpStatusException only before the version is written, to give the attempt up
     */
    NameStore.Appended commit(PublishAttempt attempt, int copies, long bytes);

    /** The size of the new content in bytes, if its upload has shown it; otherwise negative. */
    default long uploadedBytes() {
        return -1;
    }

    /** What the user should know about the content that has gone live; empty if there is nothing. */
    default String warning() {
        return "";
    }
}
