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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs repeated failures without flooding the log: the first one, a change of the reason (at most once a minute), and
 * the recovery. Not thread-safe.
 */
final class InformerFailureLog {
    static final Duration PAUSE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Map<Object, Series> all = new HashMap<>();

    private static final class Series {
        private String reason = "";
        private long loggedNanos;
        private long count;
    }

    /**
     * Records a failure.
     *
     * @param who identifies the informer
     * @param name its name in the log
     */
    void failed(Object who, String name, String reason, long nowNanos) {
        Series series = all.computeIfAbsent(who, key -> new Series());
        boolean first = series.count++ == 0;
        if (first) {
            LOG.warn("{} failed: {}; further failures are logged only if the reason changes", name, reason);
        } else if (!reason.equals(series.reason) && nowNanos - series.loggedNanos >= PAUSE.toNanos()) {
            LOG.warn("{} failed for a different reason after {} failures: {}", name, series.count - 1, reason);
        } else {
            return;
        }
        series.reason = reason;
        series.loggedNanos = nowNanos;
    }

    /** Records a success, which ends a series of failures. */
    void succeeded(Object who, String name) {
        Series series = all.remove(who);
        if (series != null) {
            LOG.info("{} recovered after {} failures", name, series.count);
        }
    }

    /** Drops the record of an informer that was unregistered. */
    void forget(Object who) {
        all.remove(who);
    }
}
