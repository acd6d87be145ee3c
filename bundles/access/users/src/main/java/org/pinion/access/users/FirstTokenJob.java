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
import org.osgi.framework.BundleContext;
import org.pinion.common.Backoff;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.TableRows;

/**
 * Notices that the cluster has tokens, and tells the HTTP server. The server remembers that across restarts, because it starts before
 * the records are readable. Any thread; never blocks.
 */
final class FirstTokenJob {
    /** The APIs may be open until the tokens have been read, so the delay does not grow. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final TableRows<Token> tokens;
    private final Part<ApiAuthentication> server;
    private final Part<PendingStart> datastoreStart;
    private final Cancellable ownStart;
    private final Job job;
    private volatile boolean seen;

    FirstTokenJob(TableRows<Token> tokens, BundleContext context, Parts parts, Executors executors) {
        this.tokens = tokens;
        server = parts.of(ApiAuthentication.class);
        // While the datastore opens, it is unknown whether it holds tokens, which a restore may have added.
        // The APIs refuse requests as long as the start of an authenticator is pending.
        datastoreStart = parts.of(PendingStart.class, PendingStart.filter("org.pinion.datastore.*"));
        ownStart = datastoreStart.now() == null && server.now() != null
                ? () -> {}
                : parts.untilClosed(new PendingStart(UsersComponent.NAME).register(context)::unregister);
        job = Job.define("users.first-token", JobScope.EVERY_PEER, parts, executors)
                .backoff(new Backoff(RETRY_DELAY, RETRY_DELAY))
                .build(run -> search());
        tokens.listen(id -> created());
        Runnable retry = job::retryNow;
        tokens.storage().listen(retry);
        datastoreStart.listen(retry);
        job.wake();
    }

    boolean wasCreated() {
        return seen;
    }

    private void created() {
        if (!seen) {
            seen = true;
            job.retryNow();
        }
    }

    private Next search() {
        if (datastoreStart.now() != null && !seen) {
            return Next.IDLE;
        }
        try {
            if (!seen && tokens.isReadable() && !tokens.isEmpty()) {
                seen = true;
            }
        } finally {
            ownStart.cancel();
        }
        // A server that starts later asks by itself.
        ApiAuthentication running = seen ? server.now() : null;
        if (running != null) {
            running.refresh();
        }
        return Next.IDLE;
    }
}
