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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.hooks.bundle.EventHook;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;

/**
 * Implements {@code leave_on_shutdown}. Draining needs nearly every component, and Declarative Services deactivates them, in
 * no useful order, when its listener sees the framework stop. An event hook is the only callback that precedes all listeners.
 */
final class LeaveOnShutdown implements EventHook {
    private static final Duration MAX_DRAIN = Duration.ofSeconds(20);

    /** Also bounds a step of the drain that blocks. Below the shortest stop timeout in {@code etc/deploy}. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(25);

    private final PeerId self;
    private final Workers workers;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<Membership> membership;
    private final PeerRemover remover;
    private final BooleanSupplier wasReady;
    private final AtomicBoolean tried = new AtomicBoolean();

    LeaveOnShutdown(LocalPeer peer, PeerRemover remover, BooleanSupplier wasReady) {
        self = peer.id();
        workers = peer.workers();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        membership = peer.part(Membership.class);
        this.remover = remover;
        this.wasReady = wasReady;
    }

    @Override
    public void event(BundleEvent event, Collection<BundleContext> contexts) {
        if (event.getType() == BundleEvent.STOPPING
                && event.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID
                && tried.compareAndSet(false, true)) {
            leave();
        }
    }

    /** A peer whose pins cannot be moved in time stays a member. Its data stays on disk either way. */
    private void leave() {
        ClusterConfig current = config.now();
        Consensus members = consensus.now();
        if (current == null
                || members == null
                || membership.now() == null
                || !current.settings().leaveOnShutdown()
                || !wasReady.getAsBoolean()
                || !members.peers().contains(self)) {
            return;
        }
        ClusterLog.leaving();
        try {
            Waits.await(
                    workers.call("too many concurrent calls", () -> {
                        remover.leave(MAX_DRAIN);
                        return null;
                    }),
                    MAX_WAIT,
                    "leaving the cluster");
        } catch (RuntimeException e) {
            ClusterLog.leavingFailed(ClusterException.of(e).getMessage());
        }
    }
}
