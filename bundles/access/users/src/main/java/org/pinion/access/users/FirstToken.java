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
package org.pinion.access.users;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.DurableFiles;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether the cluster has ever had a token. The APIs start before the records are readable, so a file in the peer's folder
 * keeps the answer across restarts. It never changes back, not even if the peer's state is wiped. Any thread.
 */
final class FirstToken {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.users");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Path marker;
    private final UserStore store;
    private final Lane lane;
    private volatile boolean seen;
    private Cancellable retry = () -> {}; // Confined to the lane.

    FirstToken(Path marker, UserStore store, Lane lane) {
        this.marker = marker;
        this.store = store;
        this.lane = lane;
        seen = !Files.notExists(marker);
    }

    /** Never blocks. */
    boolean wasCreated() {
        return seen;
    }

    /** Notes that there is a token. Never blocks. */
    void created() {
        if (!seen) {
            seen = true;
            lane.executeAlways(this::writeMarker);
        }
    }

    /** Looks for a token that arrived while nobody was listening, or by an import. On the lane. */
    void search(Part<ClusterRecords> records) {
        retry.cancel();
        try {
            if (!seen && records.now() != null && store.hasTokens()) {
                created();
            }
        } catch (ClusterException e) {
            LOG.debug("cannot read the tokens yet", e);
            retry = lane.schedule(RETRY_DELAY, () -> search(records));
        }
    }

    private void writeMarker() {
        LOG.info("the cluster has tokens, so the APIs require authentication");
        try {
            DurableFiles.replace(marker, out -> {});
        } catch (IOException e) {
            LOG.error(
                    "cannot write {}, so the APIs may be open for a moment at the next start; check the disk: {}",
                    marker,
                    e.toString());
        }
    }
}
