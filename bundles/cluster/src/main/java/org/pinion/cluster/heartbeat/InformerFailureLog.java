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
 * Tells of what fails again and again: when it begins, when the reason changes (once a minute at most), and when it is over.
 * Not for several threads.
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
     * Something failed.
     *
     * @param who what it is by
     * @param name what to call it
     */
    void failed(Object who, String name, String reason, long nowNanos) {
        Series series = all.computeIfAbsent(who, key -> new Series());
        boolean first = series.count++ == 0;
        if (first) {
            LOG.warn("{} fails: {}; said again when that changes", name, reason);
        } else if (!reason.equals(series.reason) && nowNanos - series.loggedNanos >= PAUSE.toNanos()) {
            LOG.warn("{} fails in another way after {} failures: {}", name, series.count - 1, reason);
        } else {
            return;
        }
        series.reason = reason;
        series.loggedNanos = nowNanos;
    }

    /** It worked. */
    void succeeded(Object who, String name) {
        Series series = all.remove(who);
        if (series != null) {
            LOG.info("{} works again after {} failures", name, series.count);
        }
    }

    /** It is not there any more. */
    void forget(Object who) {
        all.remove(who);
    }
}
