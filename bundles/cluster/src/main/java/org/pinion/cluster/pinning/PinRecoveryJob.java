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
package org.pinion.cluster.pinning;

import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.PinInfo;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PeriodicRecovery;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries failed pins when the peer is ready, and then every {@code pin_recover_interval}. Any thread. */
final class PinRecoveryJob {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Part<ClusterConfig> config;
    private final Part<PinTracker> tracker;
    private final Job job;
    private volatile boolean ready;

    PinRecoveryJob(LocalPeer peer) {
        config = peer.part(ClusterConfig.class);
        tracker = peer.part(PinTracker.class);
        job = peer.job("pins.recovery", JobScope.EVERY_PEER).build(this::recover);
        config.listen(this::applyInterval);
    }

    /** Other changes of the settings are no reason for a run. */
    private void applyInterval() {
        ClusterConfig current = ready ? config.now() : null;
        if (current != null) {
            job.wakeAfter(current.settings().pinRecoverInterval());
        }
    }

    void peerReady() {
        ready = true;
        job.wake();
    }

    /** Brings the next retry forward. */
    void recoverSoon() {
        if (ready) {
            job.wake();
        }
    }

    private Next recover(JobRun run) {
        long count = 0;
        try (Cursor<PinInfo> recovered = retryable(tracker.get())) {
            while (!run.isStopping() && recovered.next() != null) {
                count++;
            }
        } catch (RuntimeException e) {
            // A run may list all pins of the IPFS node, which is too costly to repeat before the interval is over.
            run.partlyFailed(e);
        }
        if (count > 0) {
            LOG.info("retrying {} pins", count);
        }
        run.progress(ReportTexts.pins(count) + " retried");
        return Next.after(config.get().settings().pinRecoverInterval());
    }

    private static Cursor<PinInfo> retryable(PinTracker tracker) {
        return tracker instanceof PeriodicRecovery periodic ? periodic.recoverRetryable() : tracker.recoverAll();
    }
}
