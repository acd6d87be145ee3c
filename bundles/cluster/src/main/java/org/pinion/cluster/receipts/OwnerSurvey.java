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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Finds out whether content without a pin has an owner. A pin lists its owners, but without one only their bundles know of them, and a
 * holder need not have the bundles of the writer. Thread-safe; blocks.
 *
 * @spec bundles/cluster/README.md "Releasing"
 */
final class OwnerSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Query<Roots, Roots> WANTED = new Query<>("copies.wanted", Roots.class, Roots.class, TIMEOUT);

    private final PeerId self;
    private final Queries queries;
    private final Part<Members> members;
    private final Part<RecordCommits> commits;
    private final Part<PinState> state;

    private final List<OwnerSource> sources;

    /** The kinds of owners that this peer has had since its start. */
    private final Set<String> kinds = ConcurrentHashMap.newKeySet();

    record Roots(List<Cid> roots) {}

    /** Answers the other peers until the parts are closed. */
    OwnerSurvey(LocalPeer local) {
        self = local.id();
        queries = new Queries(local.parts());
        members = local.part(Members.class);
        commits = local.part(RecordCommits.class);
        state = local.part(PinState.class);
        sources = local.parts().all(OwnerSource.class, this::noteKinds);
        noteKinds();
        queries.answer(WANTED, (holder, request) -> {
            Waits.await(commits.get().barrier(), TIMEOUT, "catching up with the records");
            return new Roots(wantedHere(request.roots()));
        });
    }

    private void noteKinds() {
        // The first changes are reported while the list is still being opened.
        List<OwnerSource> known = sources;
        if (known != null) {
            known.forEach(source -> kinds.add(source.kind()));
        }
    }

    private List<Cid> wantedHere(List<Cid> roots) {
        List<OwnerSource> running = List.copyOf(sources);
        Set<String> absent = new TreeSet<>(kinds);
        running.forEach(source -> absent.remove(source.kind()));
        if (!absent.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the bundles of the owners " + absent + " are not running; start them");
        }
        return roots.stream()
                .filter(root -> state.get().get(root).isPresent()
                        || running.stream()
                                .anyMatch(source -> source.mayOwn(root)
                                        && !source.owners(root).isEmpty()))
                .toList();
    }

    /**
     * Why each of some receipts without a pin has to stay. The others are left out. This peer has passed a barrier before.
     *
     * @param writers the writers that are known. For any other receipt, each member may be the writer
     */
    Map<Receipt, String> obstacles(List<Receipt> receipts, Map<Receipt, PeerId> writers) {
        List<Cid> roots = receipts.stream().map(Receipt::root).distinct().toList();
        Set<Cid> wanted = new HashSet<>(wantedHere(roots));
        boolean knowsAll = writers.keySet().containsAll(receipts);
        Map<PeerId, String> silent = new HashMap<>();
        Map<PeerId, String> asked = new LinkedHashMap<>();
        for (MemberState member : members.get().snapshot().peers()) {
            if (member.writes() && !member.peer().equals(self) && (!knowsAll || writers.containsValue(member.peer()))) {
                (member.online() ? asked : silent).put(member.peer(), member.name());
            }
        }
        for (PeerOutcome<Roots> outcome : queries.askAll(asked.keySet(), WANTED, new Roots(roots))) {
            outcome.response().ifPresent(response -> wanted.addAll(response.roots()));
            // A peer without the query has asked for no receipt.
            boolean isEarlier =
                    outcome.kind() == PeerOutcome.Kind.UNSUPPORTED && !writers.containsValue(outcome.peer());
            if (outcome.response().isEmpty() && !isEarlier) {
                silent.put(outcome.peer(), asked.get(outcome.peer()));
            }
        }
        Map<Receipt, String> obstacles = new HashMap<>();
        for (Receipt receipt : receipts) {
            PeerId writer = writers.get(receipt);
            List<String> missing = silent.entrySet().stream()
                    .filter(member -> writer == null || writer.equals(member.getKey()))
                    .map(Map.Entry::getValue)
                    .toList();
            if (wanted.contains(receipt.root())) {
                obstacles.put(receipt, "it has an owner, whose pin has not arrived");
            } else if (!missing.isEmpty()) {
                obstacles.put(
                        receipt,
                        "an owner may be known to " + missing + ", which cannot be asked; start or remove them");
            }
        }
        return obstacles;
    }
}
