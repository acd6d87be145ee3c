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
package org.pinion.cluster.kept;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.gc.PeerKeptBytes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Lists what the {@link KeptBytesSource}s of all peers report. Any thread; blocks. */
public final class KeptBytesEndpoint implements EndpointProvider {
    private static final Query<Query.Empty, Report> QUERY =
            new Query<>("kept.list", Query.Empty.class, Report.class, Duration.ofSeconds(45));

    /** A peer without a ping is asked too, because this one may only just have started. */
    private static final Duration OFFLINE_TIMEOUT = Duration.ofSeconds(3);

    /** Counting occupies threads that all queries share. */
    private static final int MAX_COUNTS = 4;

    private final PeerId self;
    private final InstantSource clock;
    private final Queries queries;
    private final Part<Members> members;
    private final Part<ReplicaController> controller;
    private final List<KeptBytesSource> sources;
    private final List<KeptBytesSource> pinSources;
    private final Semaphore counts = new Semaphore(MAX_COUNTS);

    /** The response of one peer. */
    public record Report(List<KeptEntry> entries) {}

    private KeptBytesEndpoint(LocalPeer peer) {
        self = peer.id();
        clock = peer.executors().clock();
        queries = new Queries(peer.parts());
        members = peer.part(Members.class);
        controller = peer.part(ReplicaController.class);
        pinSources = List.of(new DelayedUnpinSource(peer), new NodePinSource(peer));
        sources = peer.parts().all(KeptBytesSource.class, () -> {});
    }

    /** Registers the endpoint and its query, until the peer's parts are closed. */
    public static void register(LocalPeer peer) {
        KeptBytesEndpoint endpoint = new KeptBytesEndpoint(peer);
        peer.parts().provide(EndpointProvider.class, endpoint);
        endpoint.queries.answer(QUERY, (caller, request) -> endpoint.count());
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<KeptBytesEndpoint>> declarations() {
        return List.of(Endpoint.get("KeptBytes", "/kept", "Lists the unpinned content that each peer keeps, and why")
                .permission(Permission.READ)
                .parameters(Parameter.query("local", ApiSchema.BOOLEAN, "Only the contacted peer"))
                .response(Documents.array(PeerKeptBytes.class))
                .command(EndpointCommand.of("ipfs kept")
                        .example("{}", "shows why unpinned content still takes space")
                        .describedAs("Run the command below an entry, and then \"ipfs gc\", to free its space. A peer "
                                + "that is offline, or runs IPFS Cluster, is shown as unknown.")
                        .shownAs("{message}"))
                .jsonOf((endpoint, call) -> endpoint.list(call.flag("local"))));
    }

    private List<PeerKeptBytes> list(boolean local) {
        MembershipSnapshot snapshot = members.get().snapshot();
        Map<MemberState, CompletableFuture<PeerOutcome<Report>>> calls = new LinkedHashMap<>();
        for (MemberState member : snapshot.peers()) {
            if (member.peer().equals(self) || (!local && mayKeepContent(member))) {
                calls.put(
                        member,
                        queries.send(
                                member.peer(), member.online() ? QUERY : QUERY.within(OFFLINE_TIMEOUT), Query.EMPTY));
            }
        }
        List<PeerKeptBytes> rows = new ArrayList<>();
        calls.forEach((member, call) -> {
            PeerOutcome<Report> outcome = Waits.await(call, QUERY.timeout().multipliedBy(2), "asking " + member.name());
            entriesOf(member, outcome).forEach(entry -> rows.add(entry.toRow(snapshot, member, clock.instant())));
        });
        rows.sort(Comparator.comparing(PeerKeptBytes::peername).thenComparing(PeerKeptBytes::kind));
        return rows;
    }

    /** A member that was drained while it was offline still has its copies. */
    private boolean mayKeepContent(MemberState member) {
        ReplicaController states = controller.now();
        return switch (member.role()) {
            case MEMBER, UNDECLARED -> member.online() || states == null || !states.isRetired(member.peer());
            case FOLLOWER -> member.online();
            case REMOVED, FOREIGN -> false;
        };
    }

    private static List<KeptEntry> entriesOf(MemberState member, PeerOutcome<Report> outcome) {
        return switch (outcome.kind()) {
            case ANSWERED ->
                outcome.orThrow().entries().isEmpty()
                        ? List.of(KeptEntry.NONE)
                        : outcome.orThrow().entries();
            case UNSUPPORTED -> List.of(KeptEntry.unknown("it runs IPFS Cluster, which cannot tell"));
            case UNREACHABLE, FAILED -> List.of(KeptEntry.unknown(member.online() ? outcome.error() : "it is offline"));
        };
    }

    private Report count() {
        if (!counts.tryAcquire()) {
            return new Report(
                    List.of(KeptEntry.unknown("it is counting for " + MAX_COUNTS + " other requests; try again")));
        }
        try {
            // Content passes from pins to garbage. In this order, an unpin that ends meanwhile is seen as one of them.
            return new Report(Stream.concat(pinSources.stream(), sources.stream())
                    .flatMap(source -> count(source).stream())
                    .distinct()
                    .toList());
        } finally {
            counts.release();
        }
    }

    private static List<KeptEntry> count(KeptBytesSource source) {
        try {
            return source.kept().stream().map(KeptEntry::of).toList();
        } catch (RuntimeException failure) {
            return List.of(KeptEntry.unknown(
                    String.valueOf(ClusterException.of(failure).getMessage())));
        }
    }
}
