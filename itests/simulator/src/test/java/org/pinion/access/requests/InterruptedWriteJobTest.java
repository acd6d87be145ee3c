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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.owner.PinOwners;
import org.pinion.toolkit.job.JobRun;

class InterruptedWriteJobTest extends RequestRecordsFixture {
    private final List<Cid> toReview = new ArrayList<>();
    private final InterruptedWriteJob job = new InterruptedWriteJob(services, toReview::add);

    private Request interrupted(int number) {
        Request request = request("alice", number);
        services.rows().beginWrite(request.key());
        return request;
    }

    /** Returns whether a write is left. */
    private boolean run() {
        JobRun run = stub(JobRun.class, Map.of());
        job.run(run);
        return job.run(run).delay().isPresent();
    }

    @Test
    void aStoredRequestGetsItsPinUnlessItHasIt() {
        pin(put(interrupted(1)), null);
        Request unlisted = put(interrupted(2));
        state.add(unlisted.pin());

        assertThat(run()).isFalse();
        assertThat(claims).extracting(PinOwners.Claim::owner).containsExactly(unlisted.ownerId());
    }

    @Test
    void aPinThatCannotBeWrittenIsLeftToItsReview() {
        hasQuorum = false;
        put(interrupted(1));

        assertThat(run()).isFalse();
        assertThat(toReview).containsExactly(cid(1));
    }

    @Test
    void aWriteThatWasReportedAsFailedNeverTakesEffect() {
        Request late = interrupted(1);
        services.rows().failWrite(late.key());
        services.rows().failWrite(put(interrupted(1)).key());
        put("bob", 1);

        assertThat(run()).isFalse();
        put(late);

        assertThat(users(1)).containsExactly("bob");
    }

    @Test
    void aRequestBeyondTheQuotaEnds() {
        services.quotas().set("alice", new Quota(Quota.UNLIMITED, 1, Quota.UNLIMITED));
        put("alice", 1);
        records.put(interrupted(2));

        run();

        assertThat(users(2)).isEmpty();
        assertThat(claims).isEmpty();
    }

    @Test
    void aMissingRequestIsAwaitedForFiveMinutesAndMayStillArrive() {
        Request late = interrupted(1);
        run();
        executors.advance(Duration.ofSeconds(299));
        assertThat(run()).isTrue();
        executors.advance(Duration.ofSeconds(1));
        assertThat(run()).isFalse();

        put(late);
        assertThat(users(1)).containsExactly("alice");
    }
}
