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
package org.pinion.names.publisher.store;

import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.names.common.store.NameHead;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.SourceSequences;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.part.Parts;

/** The records of names on one peer, without the jobs that act on them. */
public abstract class NameStoreFixture {
    protected static final String SITE = "site";
    protected static final String FOLLOW = "/ipns/example.com";
    protected static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final VersionPolicy KEEP_TWO = new VersionPolicy(2, Duration.ofMinutes(1), 1, 1, Map.of());

    private final TestServices services = new TestServices();
    protected final MemoryClusterRecords records = new MemoryClusterRecords().registerIn(services);
    protected final ManualExecutors executors = new ManualExecutors();
    protected final NameStore store = new NameStore(SiteNamespace.INSTANCE, new Parts(services.context()), executors);

    private long sequence;

    @BeforeEach
    void followTheRecords() {
        store.start(changes -> {});
    }

    /** An attempt that has ten minutes, and is not stored yet. */
    protected PublishAttempt attempt(int content) {
        return new PublishAttempt(
                "id" + ++sequence,
                cid(content),
                START,
                START.plusSeconds(600),
                "",
                "",
                0,
                KEEP_TWO,
                SourceSequences.NONE,
                "");
    }

    protected PublishAttempt publish(String name, int content) {
        PublishAttempt attempt = attempt(content);
        store.put(name, attempt.succeeded(sequence, sequence, START));
        return attempt;
    }

    /** Ends the versions so far, as a removal, a follow and an unfollow do. */
    protected void putHead(String name, boolean stopped) {
        store.put(name, new NameHead(sequence, stopped, START, KEEP_TWO));
    }
}
