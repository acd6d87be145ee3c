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

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.FakeOwners;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.common.Registrations;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.job.JobRun;

class OwnerReviewJobTest {
    private static final Cid CID = Fakes.cid(1);

    private final Fakes fakes = new Fakes();

    private final FakeOwners source = new FakeOwners();

    @AfterEach
    void noOwnerWasEnded() {
        assertThat(source.ended).isEmpty();
    }

    @BeforeEach
    void anOwnerLacksItsPin() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.services.put(PinCodec.class, Stubs.stub(PinCodec.class, Map.of()));
        source.live.put("1", Fakes.pin(1, -1, -1).options());
        PinningModule pinning = new PinningModule(fakes.peer, fakes.writer, fakes.placement(), () -> List.of(source));
        pinning.register(new Registrations(fakes.services.context()));
        pinning.peerReady();
        fakes.peer.part(PinOwners.class).get().changed(CID);
    }

    @Test
    void aReviewWaitsUntilThePeerIsEligible() {
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(fakes.state.pins).isEmpty();
        fakes.job("owners.review").assign(JobAssignment.alone(Fakes.SELF));
        assertThat(fakes.state.pins).containsOnlyKeys(CID);
        assertThat(fakes.job("owners.review").state().state()).isEqualTo("idle");
    }

    @Test
    void aReviewThatTheResponsiblePeerLeavesIsTakenOver() {
        fakes.job("owners.review")
                .assign(new JobAssignment(Fakes.SELF, List.of(List.of(Fakes.peer(2)), List.of(Fakes.SELF))));
        fakes.executors.advance(Duration.ofSeconds(31));
        assertThat(fakes.state.pins).isEmpty();
        fakes.executors.advance(JobRun.TAKEOVER);
        assertThat(fakes.state.pins).containsOnlyKeys(CID);
    }

    @Test
    void aReviewThatFindsAgreementReplacesThePlannedOne() {
        fakes.job("owners.review").assign(JobAssignment.alone(Fakes.SELF));
        fakes.executors.advance(Duration.ofHours(1));
        PinOwners owners = fakes.peer.part(PinOwners.class).get();
        owners.changed(CID);

        assertThat(owners.review(CID)).isTrue();
        source.reads = 0;
        fakes.executors.advance(Duration.ofMinutes(1));

        assertThat(source.reads).isZero();
    }

    @Test
    void aReviewThatFindsNoAgreementDoesNotPostponeThePlannedOne() {
        fakes.job("owners.review").assign(JobAssignment.alone(Fakes.SELF));
        fakes.executors.advance(Duration.ofHours(1));
        fakes.state.pins.clear();
        PinOwners owners = fakes.peer.part(PinOwners.class).get();
        owners.changed(CID);
        fakes.executors.advance(Duration.ofSeconds(20));

        assertThat(owners.review(CID)).isFalse();
        fakes.executors.advance(Duration.ofSeconds(11));

        assertThat(fakes.state.pins).containsOnlyKeys(CID);
    }

    private void endTheOwnerOfThreePins() {
        PinOwners owners = fakes.peer.part(PinOwners.class).get();
        List<Cid> cids = List.of(CID, Fakes.cid(2), Fakes.cid(3));
        cids.forEach(owners::changed);
        fakes.job("owners.review").assign(JobAssignment.alone(Fakes.SELF));
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(fakes.state.pins).containsOnlyKeys(cids);
        source.end(CID, List.of("1"));
        cids.forEach(owners::changed);
    }

    @Test
    void pinsWithoutOwnersAreRemovedTogether() {
        endTheOwnerOfThreePins();
        CompletableFuture<Void> allSubmitted = new CompletableFuture<>();
        List<Cid> submitted = new ArrayList<>();
        fakes.consensus.unpinTurn = cid -> {
            submitted.add(cid);
            if (submitted.size() == 3) {
                allSubmitted.complete(null);
            }
            return allSubmitted;
        };

        fakes.executors.advance(Duration.ofSeconds(3));

        assertThat(fakes.state.pins).isEmpty();
        source.ended.clear();
    }

    @Test
    void aRemovalThatFailsDelaysNoOtherAndIsAProblemUntilItSucceeds() {
        endTheOwnerOfThreePins();
        ManagedJob job = fakes.job("owners.review");
        fakes.consensus.unpinTurn = cid -> cid.equals(CID)
                ? CompletableFuture.failedFuture(new ClusterException(ErrorCode.STORAGE, "disk full"))
                : CompletableFuture.completedFuture(null);

        fakes.executors.advance(Duration.ofSeconds(3));
        assertThat(fakes.state.pins).containsOnlyKeys(CID);
        fakes.executors.advance(Duration.ofMinutes(2));
        assertThat(job.problem().orElseThrow().text()).contains(CID.toString(), "disk full");

        fakes.consensus.unpinTurn = cid -> CompletableFuture.completedFuture(null);
        fakes.executors.advance(Duration.ofSeconds(30));
        assertThat(fakes.state.pins).isEmpty();
        assertThat(job.problem()).isEmpty();
        source.ended.clear();
    }

    @Test
    void aReviewThatKeepsFailingIsAProblemAndIsRetried() {
        ManagedJob job = fakes.job("owners.review");
        fakes.consensus.failure = new ClusterException(ErrorCode.STORAGE, "disk full");
        job.assign(JobAssignment.alone(Fakes.SELF));
        fakes.executors.advance(Duration.ofMinutes(2));
        assertThat(job.problem().orElseThrow().text()).contains(CID.toString(), "disk full");
        fakes.consensus.failure = null;
        fakes.executors.advance(Duration.ofSeconds(30));
        assertThat(fakes.state.pins).containsOnlyKeys(CID);
        assertThat(job.problem()).isEmpty();
    }
}
