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

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.FakeOwners.id;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.FakeOwners;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.toolkit.guard.Guard;

/** One peer that adjusts, expires and unpins a pin with owners. */
class OwnerReconcilerTest {
    private static final Cid CID = cid(1);
    private static final PinOptions EVERYWHERE = Fakes.pin(1, -1, -1).options();

    private final Fakes fakes = new Fakes();
    private final FakeOwners source = new FakeOwners();
    private final List<OwnerSource> sources = new ArrayList<>(List.of(source));
    private final PinningModule module = new PinningModule(fakes.peer, fakes.writer, fakes.placement(), () -> sources);
    private final OwnerReconciler reconciler =
            new OwnerReconciler(fakes.peer, fakes.writer, module.pins(), module.remover());

    private interface ConditionalWriter extends Consensus, ConditionalConsensus {}

    private Ownership read() {
        return module.pins().read(CID);
    }

    private void pinFor(String owner) {
        source.live.put(owner, EVERYWHERE);
        assertThat(reconciler.recreate(CID, List.of())).isCompletedWithValue(true);
        assertThat(read().listed()).contains(id(owner));
    }

    private void adjust() {
        assertThat(reconciler.adjust(CID)).isCompletedWithValue(true);
    }

    @Test
    void thereIsNoAgreedTimeUntilTwoPingIntervalsAfterThePeerIsReady() {
        assertThat(reconciler.isActive()).isFalse();
        reconciler.peerReady();
        fakes.executors.advance(Duration.ofSeconds(29));
        assertThat(reconciler.agreedTime()).isEmpty();

        fakes.executors.advance(Duration.ofSeconds(1));
        assertThat(reconciler.agreedTime()).isPresent();
    }

    @Test
    void theExpiryOfTheOperatorsClaimLeavesThePinToTheOtherOwner() {
        reconciler.peerReady();
        fakes.state.pins.put(
                CID,
                Pin.of(
                        CID,
                        EVERYWHERE.toBuilder()
                                .expireAt(fakes.executors.clock().instant().plusSeconds(60))
                                .build()));
        pinFor("ada");
        assertThat(reconciler.isSettled(read())).isTrue();
        fakes.executors.advance(Duration.ofSeconds(61));

        adjust();

        assertThat(read().operators()).isNull();
        assertThat(read().listed()).containsExactly(id("ada"));
    }

    @Test
    void thePinGoesWithItsLastOwnerAndTheAuditLogSaysWhy() {
        List<AuditEntry> audited = new ArrayList<>();
        fakes.services.put(AuditLog.class, audited::add);
        pinFor("ada");
        source.end(CID, List.of("ada"));

        adjust();

        assertThat(fakes.state.pins).isEmpty();
        assertThat(audited).singleElement().asString().contains("AutomaticUnpin", "all its owners have ended");
    }

    @Test
    void onlyAWriteThatAddsAnOwnerOutlivesAConcurrentUnpin() {
        List<PinWrite.Intent> intents = new ArrayList<>();
        pinFor("ada");
        fakes.services.put(
                Consensus.class,
                stub(
                        ConditionalWriter.class,
                        Map.of("read", cid -> PinVersions.of(CID, fakes.state.pins.get(CID)), "write", call -> {
                            PinWrite write = (PinWrite) call[0];
                            fakes.state.pins.put(CID, write.pin());
                            return completedFuture(intents.add(write.intent()));
                        })));

        pinFor("bob");
        source.end(CID, List.of("ada"));
        adjust();

        assertThat(intents).containsExactly(PinWrite.Intent.OWNER, PinWrite.Intent.ADJUST);
    }

    @Test
    void aRestoreIsCompletedOnceTheSourceRunsUnlessThePinHasChanged() {
        pinFor("ada");
        source.end(CID, List.of("ada"));
        fakes.state.pins.put(CID, OwnerMarks.asRestored(read().stored()));
        Ownership restored = read();
        sources.clear();
        assertThatThrownBy(() -> reconciler.completeRestore(restored)).hasMessageContaining("is not running");

        sources.add(source);
        assertThat(reconciler.completeRestore(restored)).isCompletedWithValue(true);

        assertThat(read().listed()).containsExactly(id("ada-again"));
        assertThatThrownBy(() -> Fakes.now(reconciler.completeRestore(restored)))
                .hasMessageContaining("has changed");
    }

    @Test
    void anOperatorUnpinsNeitherAProtectedOwnerNorAnUnknownOneThatMayBeProtected() {
        pinFor("ada");
        source.protection = "a published version";
        assertThatThrownBy(() -> Fakes.now(module.remover().unpin(CID, InlinePermit.NONE)))
                .hasMessageEndingWith("it is a published version");
        source.live.clear();
        assertThatThrownBy(() -> Fakes.now(module.remover().unpin(CID, InlinePermit.NONE)))
                .hasMessageContaining("no record of its owner");

        source.endsWithPin = true;
        source.protection = "";
        pinFor("bob");
        assertThat(Fakes.now(module.remover().unpin(CID, InlinePermit.NONE)).cid())
                .isEqualTo(CID);

        assertThat(fakes.state.pins).isEmpty();
        assertThat(source.ended).containsOnlyKeys("ada", "bob");
    }

    @Test
    void blockedContentIsNotPinnedAgainForItsOwner() {
        Denylist rules = stub(Denylist.class, Map.of("blocks", cid -> true));
        fakes.services.put(Guard.class, stub(Guard.class, Map.of("denylist", none -> rules)));
        source.live.put("ada", EVERYWHERE);

        assertThatThrownBy(() -> Fakes.now(reconciler.recreate(CID, List.of()))).hasMessageContaining(Denylist.REFUSAL);
        assertThat(fakes.state.pins).isEmpty();
    }
}
