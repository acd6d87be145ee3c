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
package org.pinion.cluster.receipts;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.NodeReceipts.State;
import org.pinion.toolkit.internal.RemovalState;

/**
 * Finds out what still needs a receipt. Whatever it cannot determine is an obstacle. For one thread; blocks.
 *
 * @spec bundles/cluster/README.md "Receipts"
 */
final class ReleaseCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final CompletionStage<String> UNNEEDED = CompletableFuture.completedStage("");

    /** How long all members have to be online before an unsettled receipt goes. */
    private static final Duration EXCHANGE = Duration.ofSeconds(30);

    private final PeerId self;
    private final Executors executors;
    private final Part<Members> members;
    private final Part<RemovalState> removals;
    private final Part<RecordCommits> commits;
    private final Part<Consensus> consensus;
    private final Part<MemberAgreement> agreement;
    private final Part<Health> ready;
    private final Part<PinState> state;
    private final Part<PinOwners> owners;
    private final Part<PinTracker> tracker;
    private final Part<IpfsConnector> ipfs;
    private final Part<ReplicaCheck> replicas;
    private final OwnerSurvey survey;

    private boolean wereOnline;
    private long onlineNanos;
    private long lookedNanos;

    ReleaseCheck(LocalPeer local) {
        self = local.id();
        executors = local.executors();
        members = local.part(Members.class);
        removals = local.part(RemovalState.class);
        commits = local.part(RecordCommits.class);
        consensus = local.part(Consensus.class);
        agreement = local.part(MemberAgreement.class);
        ready = local.parts().of(Health.class, "(pinion.ready=true)");
        state = local.part(PinState.class);
        owners = local.part(PinOwners.class);
        tracker = local.part(PinTracker.class);
        ipfs = local.part(IpfsConnector.class);
        replicas = local.part(ReplicaCheck.class);
        survey = new OwnerSurvey(local);
    }

    /** Takes one barrier for the receipts that may have a commit, and returns why any of them cannot be decided now. */
    Map<Receipt, String> catchUp(Map<Receipt, State> receipts) {
        Map<Receipt, String> obstacles = new HashMap<>();
        if (receipts.values().stream().allMatch(State.SETTLED::equals)) {
            return obstacles;
        }
        String common = Waits.await(orReason(this::barrier), TIMEOUT, "reviewing receipts");
        boolean mayMissCommit = receipts.containsValue(State.OPEN) && !hasHeardAllMembers();
        receipts.forEach((receipt, progress) -> {
            if (progress != State.SETTLED && !common.isEmpty()) {
                obstacles.put(receipt, common);
            } else if (progress == State.OPEN && mayMissCommit) {
                obstacles.put(receipt, "an offline member may have its commit; start or remove that member");
            }
        });
        return obstacles;
    }

    /** Why each of the receipts that have passed {@link #catchUp} has to stay. The others are left out. */
    Map<Receipt, String> obstacles(Map<Receipt, State> receipts, Map<Receipt, PeerId> writers) {
        Map<Receipt, CompletableFuture<String>> checks = new LinkedHashMap<>();
        Map<Receipt, Pin> pins = new HashMap<>();
        receipts.forEach((receipt, progress) -> checks.put(receipt, orReason(() -> {
            state.get().get(receipt.root()).ifPresent(pin -> pins.put(receipt, pin));
            return obstacle(receipt.root(), pins.get(receipt), progress);
        })));
        Map<Receipt, String> owned = owned(
                receipts.keySet().stream()
                        .filter(receipt -> receipts.get(receipt) != State.SETTLED && !pins.containsKey(receipt))
                        .toList(),
                writers);
        Map<Receipt, String> obstacles = new HashMap<>();
        checks.forEach((receipt, check) -> {
            String obstacle = owned.getOrDefault(receipt, Waits.await(check, TIMEOUT, "reviewing a receipt"));
            // The peers that have confirmed their copies may have dropped them for a later version of the pin.
            boolean hasChanged = obstacle.isEmpty() && !isCurrent(receipt.root(), pins.get(receipt));
            obstacles.put(receipt, hasChanged ? "its pin keeps changing" : obstacle);
        });
        obstacles.values().removeIf(String::isEmpty);
        return obstacles;
    }

    private Map<Receipt, String> owned(List<Receipt> withoutPin, Map<Receipt, PeerId> writers) {
        try {
            return withoutPin.isEmpty() ? Map.of() : survey.obstacles(withoutPin, writers);
        } catch (ClusterException e) {
            return withoutPin.stream()
                    .collect(Collectors.toMap(receipt -> receipt, receipt -> String.valueOf(e.getMessage())));
        }
    }

    private static CompletableFuture<String> orReason(Supplier<CompletionStage<String>> check) {
        return CompletableFuture.completedFuture(check)
                .thenCompose(Supplier::get)
                .exceptionally(failure ->
                        "the check has failed: " + ClusterException.of(failure).getMessage());
    }

    private CompletionStage<String> barrier() {
        if (ready.now() == null) {
            return reason("this peer is not ready");
        }
        Waits.await(commits.get().barrier(), TIMEOUT, "catching up with the records");
        boolean isBehind = commits.get().isBehind()
                || (consensus.get() instanceof ConditionalConsensus conditional && !conditional.isCaughtUp());
        return isBehind ? reason("this peer lacks changes of the other members; see its other problems") : UNNEEDED;
    }

    /** A member that has just returned needs a moment to pass on a commit that no majority has. Under Raft there is no such commit. */
    private boolean hasHeardAllMembers() {
        if (removals.now() == null) {
            return true;
        }
        MemberAgreement agreed = agreement.now();
        boolean areOnline = agreed != null
                && agreed.isComplete()
                && !(members.get().snapshot().trustsEverybody() && isAnyMemberOffline());
        long now = executors.nanoTime();
        if (!areOnline || !wereOnline || now - lookedNanos > 4 * EXCHANGE.toNanos()) {
            onlineNanos = now;
        }
        wereOnline = areOnline;
        lookedNanos = now;
        return areOnline && now - onlineNanos >= EXCHANGE.toNanos();
    }

    private boolean isAnyMemberOffline() {
        return members.get().snapshot().peers().stream()
                .anyMatch(peer -> peer.role() == MemberState.Role.MEMBER && !peer.online());
    }

    private CompletionStage<String> obstacle(Cid root, @Nullable Pin pin, State progress) {
        boolean mayHaveCommit = progress != State.SETTLED;
        if (mayHaveCommit && !owners.get().review(root)) {
            return reason("its pin does not agree with its owners yet");
        }
        if (pin == null) {
            return mayHaveCommit && !MemberAgreement.allowsDeletion(agreement.now())
                    ? reason("deletions wait until the members agree on who was removed")
                    : UNNEEDED;
        }
        if (pin.isRemote(self) && pin.type() != PinType.META) {
            return replicas.get()
                    .isReplicated(pin)
                    .thenApply(enough -> enough ? "" : "its pin has too few copies on other peers; see its status");
        }
        return isPinnedHere(pin) ? UNNEEDED : reason("this peer has not pinned it; see its status");
    }

    private boolean isCurrent(Cid root, @Nullable Pin pin) {
        return state.get().get(root).equals(Optional.ofNullable(pin));
    }

    /** The tracker may be about to carry out an earlier unpin, and it need not ask the node. */
    private boolean isPinnedHere(Pin pin) {
        InlinePermit permit = InlinePermit.forCurrentThread();
        TrackerStatus status = Waits.await(tracker.get().status(pin.cid(), permit), TIMEOUT, "reading a status")
                .status()
                .status();
        return status == TrackerStatus.SHARDED
                || (status == TrackerStatus.PINNED
                        && Waits.await(ipfs.get().pinStatus(pin, permit), TIMEOUT, "asking the IPFS node")
                                .isPinned(pin.maxDepth()));
    }

    private static CompletionStage<String> reason(String text) {
        return CompletableFuture.completedStage(text);
    }
}
