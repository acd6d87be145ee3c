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

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.pinion.claims.ClaimsComponent;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TestSettings;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.ProtobufPinCodec;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.internal.ManagedJob;

/** The bundle's records and index on one peer, without its jobs. Nothing writes the pins; the calls for that are only noted. */
abstract class RequestRecordsFixture {
    final ManualExecutors executors = new ManualExecutors();
    final TestServices registry = new TestServices();
    final MemoryClusterRecords stored = new MemoryClusterRecords().registerIn(registry);
    final TrackerFakes.State state = new TrackerFakes.State();
    final RequestServices services = RequestServices.of(new Parts(registry.context()), executors);
    final RequestRecords records = services.records();
    final RequestChanges changes = new RequestChanges(services);
    final RequestKind kind = new RequestKind(services, changes);
    final List<PinOwners.Claim> claims = new ArrayList<>();
    final List<Cid> reviewed = new ArrayList<>();
    final Set<Cid> unsettled = new HashSet<>();
    boolean hasAgreedTime = true;
    boolean hasQuorum = true;

    private long lastVersion;

    @BeforeEach
    void provideServices() {
        registry.put(Datastore.class, new TrackerFakes.Store());
        registry.put(PinCodec.class, new ProtobufPinCodec());
        registry.put(ClusterConfig.class, TestSettings::cluster);
        registry.put(PinState.class, state);
        registry.put(PinChanges.class, state);
        registry.put(RecordChanges.class, stored);
        registry.put(
                PinOwners.class,
                stub(
                        PinOwners.class,
                        Map.of(
                                "claim",
                                call -> claim((PinOwners.Claim) call[0]),
                                "reconcile",
                                cid -> completedFuture(null),
                                "firstPin",
                                any -> Optional.empty(),
                                "removalWith",
                                any -> Optional.empty(),
                                "changed",
                                cid -> true,
                                "review",
                                cid -> reviewed.add((Cid) cid[0]) && !unsettled.contains((Cid) cid[0]),
                                "agreedTime",
                                none -> Optional.of(now()).filter(time -> hasAgreedTime))));
        records.listen(services.indexer()::changed, () -> {}, cid -> {});
        services.indexer().compareIfNeeded(() -> false);
    }

    /** Starts the real ledger of claims, and returns what it presents to the cluster. */
    OwnerSource startLedger() {
        registry.put(
                RecordQuorum.class,
                stub(
                        RecordQuorum.class,
                        Map.of(
                                "catchUp",
                                none -> completedFuture(null),
                                "checksConditions",
                                none -> false,
                                "commitsPins",
                                none -> false)));
        registry.put(ClaimKind.class, kind);
        var unused = new ClaimsComponent(registry.context(), executors);
        services.parts()
                .all(ManagedJob.class, () -> {})
                .forEach(job -> job.assign(JobAssignment.alone(TrackerFakes.SELF)));
        return services.parts().of(OwnerSource.class).get();
    }

    /** Lets time pass, and then leaves the ledger's job a few seconds. */
    void runAfter(Duration time) {
        reviewed.clear();
        executors.advance(time.plusSeconds(5));
        services.indexer().applyPending();
    }

    private CompletionStage<Pin> claim(PinOwners.Claim claim) {
        claims.add(claim);
        return hasQuorum
                ? completedFuture(claim.content())
                : failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "no quorum"));
    }

    Instant now() {
        return executors.clock().instant();
    }

    /** A request that is not stored yet. */
    Request request(String user, int number) {
        lastVersion += 1000;
        return new Request(
                user,
                lastVersion,
                lastVersion,
                Request.Kind.PIN,
                Pin.of(cid(number), PinOptions.NONE),
                Request.UNKNOWN,
                "");
    }

    Request put(Request request) {
        records.put(request);
        services.indexer().applyPending();
        return request;
    }

    Request put(String user, int number) {
        return put(request(user, number));
    }

    Request putExpiring(String user, int number, long seconds) {
        return put(request(user, number)
                .withOptions(PinOptions.builder()
                        .expireAt(now().plusSeconds(seconds))
                        .build()));
    }

    /** Stores the pin of a request, and of the operator unless that is null. */
    void pin(Request request, Pin operators) {
        state.add(new OwnerMarks(List.of(request.ownerId()), operators, false)
                .applyTo(
                        request.pin(),
                        owners -> PinTerms.of(Objects.requireNonNull(operators).options()),
                        owner -> ""));
    }

    List<String> users(int number) {
        return records.of(cid(number)).stream().map(Request::user).toList();
    }
}
