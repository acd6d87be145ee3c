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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.ContentRecipients;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Answers {@link BlockLeaseProtocol}, and expires leases while there are any. Thread-safe. */
final class BlockLeaseService implements AutoCloseable {
    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(5);

    private final CurrentRepo repos;
    private final Guards guards;
    private final Part<ContentRecipients> recipients;
    private final Lane timer;
    private final Workers workers;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    BlockLeaseService(CurrentRepo repos, Guards guards, Parts parts, Executors executors) {
        this.repos = repos;
        this.guards = guards;
        recipients = parts.of(ContentRecipients.class);
        timer = executors.lane("ipfsconnector.embedded.leases", 1);
        workers = executors.workers("ipfsconnector.embedded.lease-expiry", 1, 1);
        Queries queries = new Queries(parts);
        queries.answer(BlockLeaseProtocol.RETAIN, this::retain);
        queries.answer(BlockLeaseProtocol.END, (caller, request) -> {
            repos.get().blocks().leases().end(request);
            return Query.EMPTY;
        });
    }

    private Retained retain(PeerId caller, Retain request) {
        boolean allowed = recipients.get().contains(caller);
        Denylist denylist = guards.denylist();
        try {
            return repos.get()
                    .blocks()
                    .leases()
                    .retain(request.lease(), request.blocks(), cid -> !allowed || denylist.blocks(cid));
        } finally {
            scheduleExpiry();
        }
    }

    private void scheduleExpiry() {
        if (!isScheduled.getAndSet(true)) {
            timer.schedule(EXPIRY_INTERVAL, () -> workers.execute(this::expire));
        }
    }

    private void expire() {
        isScheduled.set(false);
        if (repos.get().blocks().leases().expire()) {
            scheduleExpiry();
        }
    }

    @Override
    public void close() {
        timer.close();
        workers.close();
    }
}
