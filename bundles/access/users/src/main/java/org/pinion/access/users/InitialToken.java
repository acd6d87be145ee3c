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
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * The administrator's token from the setting {@code access.users.initial_token}. It is valid on this peer at once, and on the others
 * when it is in the records. Its ID and account follow from its text alone, so no peer can bring it back after a revocation. Any
 * thread.
 */
final class InitialToken {
    static final Account ACCOUNT = new Account("admin", 0);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final UserStore store;
    private final Parts parts;
    private final Executors executors;
    private final Part<Secrets> secrets;
    private volatile @Nullable Token token;
    private @Nullable Job job;

    InitialToken(UserStore store, Parts parts, Executors executors) {
        this.store = store;
        this.parts = parts;
        this.executors = executors;
        secrets = parts.of(Secrets.class);
        read();
    }

    /** Reads the setting again. Never blocks. */
    synchronized void read() {
        Optional<String> text = Optional.ofNullable(secrets.now())
                .flatMap(known -> known.value(UsersComponent.NAME, "initial_token"))
                .filter(TokenText::isInitial);
        token = text.map(this::create).orElse(null);
        if (text.isEmpty()) {
            return;
        }
        if (job == null) {
            job = Job.define("users.initial-token", JobScope.EVERY_PEER, parts, executors)
                    .needs(store.tokens.rows().storage())
                    .build(this::record);
        }
        job.wake();
    }

    /** The configured token, which may have been revoked. Never blocks. */
    Optional<Token> get() {
        return Optional.ofNullable(token);
    }

    private Token create(String text) {
        return Token.of(
                text,
                ACCOUNT,
                "initial",
                new Token.Grant(Role.ADMIN, false, ""),
                executors.clock().instant());
    }

    private Next record(JobRun run) {
        Token wanted = token;
        run.progress("");
        if (wanted == null || (store.wasAdded(ACCOUNT) && store.tokens.rows().contains(wanted.id()))) {
            return Next.IDLE;
        }
        Optional<String> obstacle = store.tokens.rows().unwritable();
        if (obstacle.isPresent()) {
            run.progress(obstacle.get());
            return Next.after(RETRY_DELAY);
        }
        if (!store.wasAdded(ACCOUNT)) {
            store.add(ACCOUNT, wanted.created());
        }
        store.tokens.issue(wanted);
        return Next.IDLE;
    }
}
