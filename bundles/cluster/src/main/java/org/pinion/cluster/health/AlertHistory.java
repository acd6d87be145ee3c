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
package org.pinion.cluster.health;

import java.util.ArrayDeque;
import java.util.List;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.part.Part;

/** Keeps the latest alerts for {@code health alerts}. A follower keeps only those about itself. Any thread. */
final class AlertHistory implements AlertListener {
    static final int MAX_ALERTS = 1000;

    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final ArrayDeque<Alert> alerts = new ArrayDeque<>();

    AlertHistory(LocalPeer peer) {
        self = peer.id();
        config = peer.part(ClusterConfig.class);
    }

    /** The latest alerts, newest first. */
    List<Alert> latest() {
        synchronized (alerts) {
            return List.copyOf(alerts);
        }
    }

    @Override
    public void alert(Alert alert) {
        ClusterConfig config = this.config.now();
        if (config == null
                || config.settings().followerMode() && !alert.metric().peer().equals(self)) {
            return;
        }
        synchronized (alerts) {
            if (alerts.size() == MAX_ALERTS) {
                alerts.removeLast();
            }
            alerts.addFirst(alert);
        }
    }
}
