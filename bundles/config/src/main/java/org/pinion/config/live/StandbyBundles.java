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
package org.pinion.config.live;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.BundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bundles of the consensus, datastore and connector that were not chosen from starting. They are stopped and get a start
 * level that the framework never reaches, which tells them from bundles that an operator stopped. Thread-safe.
 */
public final class StandbyBundles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.config");

    /** Symbolic names, which are also PIDs. The embedded node's bundle always starts, because it serves {@code gc status}. */
    private static final Set<String> ALTERNATIVES = Set.of(
            "org.pinion.consensus.crdt",
            "org.pinion.consensus.raft",
            "org.pinion.datastore.mvstore",
            "org.pinion.datastore.rocksdb",
            "org.pinion.ipfsconnector.ipfshttp");

    /** The framework's last start level. A bundle on standby has its own level plus this. */
    private static final int LAST_LEVEL = 100;

    private static final Duration START_LIMIT = Duration.ofSeconds(10);

    private final BundleContext context;
    private final BundleListener listener = this::bundleChanged;
    private final Set<String> unchosen = new HashSet<>();

    /** Changes nothing before {@link #open}. */
    public StandbyBundles(BundleContext context) {
        this.context = context;
    }

    /** Puts the alternatives to the components with these PIDs on standby, and ends the standby of an earlier run for these. */
    public synchronized void open(Collection<String> chosen) {
        unchosen.addAll(ALTERNATIVES);
        unchosen.removeAll(chosen);
        context.addBundleListener(listener);
        for (Bundle bundle : context.getBundles()) {
            update(bundle);
        }
    }

    /** Starts the bundle of a PID if it is on standby, and waits a bounded time for it. It stays started for this run. */
    public void choose(String pid) {
        synchronized (this) {
            if (!unchosen.remove(pid)) {
                return;
            }
        }
        for (Bundle bundle : context.getBundles()) {
            if (pid.equals(bundle.getSymbolicName())) {
                start(bundle);
            }
        }
    }

    /** Whether a bundle would start if its component were chosen. */
    static boolean isOnStandby(Bundle bundle) {
        BundleStartLevel level = levelOfAlternative(bundle);
        return level != null && level.getStartLevel() > LAST_LEVEL;
    }

    private void start(Bundle bundle) {
        CompletableFuture<Bundle> started = new CompletableFuture<>();
        // An asynchronous listener is notified after the component runtime has read the bundle.
        BundleListener watch = event -> {
            if (event.getType() == BundleEvent.STARTED && event.getBundle().equals(bundle)) {
                started.complete(bundle);
            }
        };
        boolean starts = isOnStandby(bundle);
        context.addBundleListener(watch);
        try {
            update(bundle);
            if (starts) {
                Waits.await(started, START_LIMIT, "the start of " + bundle.getSymbolicName());
            }
        } catch (ClusterException late) {
            LOG.warn("{}; cluster:components shows the reason", late.getMessage());
        } finally {
            context.removeBundleListener(watch);
        }
    }

    /** Karaf starts the bundles of all features at their own levels whenever it installs or uninstalls one. */
    private void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STARTED) {
            update(event.getBundle());
        }
    }

    /** A bundle whose standby ends is started later, on the framework's thread. */
    private synchronized void update(Bundle bundle) {
        BundleStartLevel level = levelOfAlternative(bundle);
        if (level == null) {
            return;
        }
        boolean isChosen = !unchosen.contains(bundle.getSymbolicName());
        try {
            int now = level.getStartLevel();
            if (isChosen && now > LAST_LEVEL) {
                bundle.start();
                level.setStartLevel(now - LAST_LEVEL);
            } else if (!isChosen && now <= LAST_LEVEL && level.isPersistentlyStarted()) {
                // Without the stop, a change of the level that Karaf has queued would try to start the bundle and log
                // an error.
                bundle.stop();
                level.setStartLevel(now + LAST_LEVEL);
            }
        } catch (BundleException e) {
            LOG.warn("cannot {} {}: {}", isChosen ? "start" : "stop", bundle.getSymbolicName(), e.getMessage());
        }
    }

    private static @Nullable BundleStartLevel levelOfAlternative(Bundle bundle) {
        return ALTERNATIVES.contains(String.valueOf(bundle.getSymbolicName()))
                        && bundle.getState() != Bundle.UNINSTALLED
                ? bundle.adapt(BundleStartLevel.class)
                : null;
    }

    @Override
    public void close() {
        context.removeBundleListener(listener);
    }
}
