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
package org.pinion.cluster.common;

import java.time.Duration;
import java.util.function.Function;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;

/** The timer of a periodic task whose interval is a setting that can change while the peer runs. Owned by its lane. */
public final class IntervalTimer {
    private final Part<ClusterConfig> config;
    private final Lane lane;
    private final Function<ClusterSettings, Duration> setting;
    private final Duration fallback;
    private Cancellable next = () -> {};
    private Duration scheduled = Duration.ZERO;

    /** {@code fallback} is the interval while the cluster section is being replaced. */
    public IntervalTimer(LocalPeer peer, Lane lane, Function<ClusterSettings, Duration> setting, Duration fallback) {
        config = peer.part(ClusterConfig.class);
        this.lane = lane;
        this.setting = setting;
        this.fallback = fallback;
    }

    /** The configured interval. Any thread. */
    public Duration interval() {
        ClusterConfig current = config.now();
        return current == null ? fallback : setting.apply(current.settings());
    }

    /** Runs the task once, one interval from now, in place of the run that is scheduled. */
    public void schedule(Runnable task) {
        scheduled = interval();
        next.cancel();
        next = lane.schedule(scheduled, task);
    }

    /** Whether nothing was scheduled yet, or the setting has changed since. */
    public boolean isOutdated() {
        return scheduled.isZero() || config.now() != null && !interval().equals(scheduled);
    }
}
