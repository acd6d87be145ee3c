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
package org.pinion.consensus.raft;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.health.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports why the engine fails to start while the start is being retried. Written by one thread, read by any. */
final class StartFailures {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_CAUSES = 16;

    private final Path folder;
    private final InstantSource clock;
    private volatile @Nullable Problem problem;

    StartFailures(Path folder, InstantSource clock) {
        this.folder = folder;
        this.clock = clock;
    }

    /** Records a failure, and logs it unless the previous start failed for the same reason. */
    void failed(Exception failure) {
        String text = "raft cannot start with " + folder + " and keeps retrying (" + reason(failure)
                + "). If the log is damaged, start this peer with --bootstrap while the others have a leader;"
                + " if they cannot elect one, run \"ipfs-cluster-ctl peers recover\" at one of them";
        Problem before = problem;
        if (before == null || !before.text().equals(text)) {
            LOG.error("{}", text);
            LOG.debug("the engine's failure", failure);
            problem = new Problem("raft-stopped", text, before == null ? clock.instant() : before.since());
        }
    }

    /** Returns the root cause; Ratis's outer exceptions only name the step that failed. */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; depth < MAX_CAUSES && cause.getCause() != null; depth++) {
            cause = cause.getCause();
        }
        return cause.toString().lines().findFirst().orElse("");
    }

    void started() {
        problem = null;
    }

    List<Problem> problems() {
        Problem now = problem;
        return now == null ? List.of() : List.of(now);
    }
}
