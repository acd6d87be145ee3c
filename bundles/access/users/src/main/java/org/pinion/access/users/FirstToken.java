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

import java.time.Duration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the cluster has tokens, and tells the HTTP server. The server remembers that across restarts, because it starts
 * before the records are readable. Any thread.
 */
final class FirstToken {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.users");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Part<ApiAuthentication> server;
    private final UserStore store;
    private final Lane lane;
    private volatile boolean seen;
    private Cancellable retry = () -> {}; // Confined to the lane.

    FirstToken(Part<ApiAuthentication> server, UserStore store, Lane lane) {
        this.server = server;
        this.store = store;
        this.lane = lane;
    }

    /** Never blocks. */
    boolean wasCreated() {
        return seen;
    }

    /** Notes that there is a token. Never blocks. */
    void created() {
        if (!seen) {
            seen = true;
            lane.executeAlways(this::tellServer);
        }
    }

    /** Looks for a token of an earlier run or of an import. On the lane. */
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

    /** A server that starts later asks by itself. */
    private void tellServer() {
        ApiAuthentication running = server.now();
        if (running != null) {
            running.refresh();
        }
    }
}
