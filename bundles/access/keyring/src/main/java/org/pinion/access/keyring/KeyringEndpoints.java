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
package org.pinion.access.keyring;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.keyring.SecretFingerprints;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.query.Queries;

/** Declares and serves the commands that rotate the cluster secret. They are for administrators, and none shows a secret. */
@Component(name = "org.pinion.access.keyring", service = EndpointProvider.class, immediate = true)
public final class KeyringEndpoints implements EndpointProvider {
    private static final String TAG = "Cluster secret";

    private final PeerId self;
    private final ClusterSecretStore store;
    private final Parts parts;
    private final Queries queries;

    /** Begins to answer the steps that other peers coordinate. */
    @Activate
    public KeyringEndpoints(
            BundleContext context,
            @Reference Secrets secrets,
            @Reference ClusterSecretStore store,
            @Reference EventLog events,
            @Reference Executors executors) {
        self = secrets.peerId();
        this.store = store;
        parts = new Parts(context);
        queries = new Queries(parts);
        LocalKeyring local = new LocalKeyring(store, parts.of(Host.class, "(pinion.host=cluster)"), events::publish);
        queries.answer(LocalKeyring.QUERY, (caller, request) -> local.answer(request));
        parts.provide(
                SecretReplacement.class,
                new ClusterSecretReplacement(store, parts, executors.clock(), this::rotateWithout));
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<KeyringEndpoints>> declarations() {
        return List.of(
                Endpoint.get("SecretList", "/secret", "Shows the fingerprints of the cluster secrets on each peer")
                        .tag(TAG)
                        .response(Documents.lines(SecretFingerprints.class))
                        .command(EndpointCommand.of("secrets ls")
                                .describedAs(
                                        "A fingerprint is the first 12 digits of the SHA-256 hash of the secret's text.")
                                .example("{}", "shows how far a rotation has come")
                                .column("PEER", "peername")
                                .column("CURRENT", "current")
                                .column("NEXT", "next")
                                .column("PREVIOUS", "previous")
                                .column("NOTE", "note"))
                        .jsonOf((self, call) -> self.rotation(List.of()).status().entrySet().stream()
                                .map(peer -> self.row(peer.getKey(), peer.getValue()))
                                .toList()),
                step(
                        Endpoint.post(
                                "SecretAdd",
                                "/secret/add",
                                "Generates a new cluster secret, which all peers then also accept"),
                        EndpointCommand.of("secrets create").example("{}", "begins a rotation"),
                        Rotation::add),
                step(
                        Endpoint.post(
                                "SecretSwitch", "/secret/switch", "Makes all peers dial with the new cluster secret"),
                        EndpointCommand.of("secrets switch").example("{}", "follows \"secrets create\""),
                        Rotation::switchOver),
                step(
                        Endpoint.post(
                                "SecretRemove",
                                "/secret/remove",
                                "Makes all peers accept only the secret that they dial with"),
                        EndpointCommand.of("secrets rm")
                                .example("{}", "ends a rotation, or cancels it before the switch"),
                        Rotation::remove));
    }

    private static Declaration<KeyringEndpoints> step(
            Endpoint.Builder endpoint, EndpointCommand command, BiFunction<Rotation, ClusterSecrets, String> action) {
        Parameter exclude = Parameter.query(
                "exclude",
                ApiSchema.arrayOf(ApiSchema.PEER),
                "A peer to leave out, by name or ID; it keeps its secret");
        return endpoint.tag(TAG)
                .parameters(exclude)
                .response(Documents.json(CommandResult.class))
                .command(command.describedAs(
                                "A rotation has three steps: \"secrets create\", \"secrets switch\" and \"secrets rm\". The members stay connected throughout."
                                        + " A step changes nothing unless every member is ready for it. Followers and untrusted peers never get the new secret."
                                        + " A cluster without a secret cannot get one in this way: set it on all peers and restart them.")
                        .shownAs("{message}"))
                .jsonOf((self, call) -> new CommandResult(self.run(call.texts(exclude.name()), action)));
    }

    private synchronized String run(List<String> excluded, BiFunction<Rotation, ClusterSecrets, String> action) {
        return action.apply(rotation(excluded), store.read());
    }

    private synchronized void rotateWithout(PeerId removed) {
        String remedy = "Correct that and repeat \"ipfs-cluster-ctl peers rm --force " + removed
                + "\", or change the secret by hand";
        rotation(List.of(removed.toString()), remedy).runAll(store::read);
    }

    private Rotation rotation(List<String> excluded) {
        return rotation(
                excluded, "Correct that, or leave a peer out with --exclude PEER and change its secret by hand");
    }

    /** Followers and untrusted peers never take part, because a rotation is how they are shut out. */
    private Rotation rotation(List<String> excluded, String remedy) {
        PeerNames members = parts.of(PeerNames.class).get();
        Set<PeerId> leftOut = new HashSet<>();
        excluded.forEach(peer -> leftOut.add(members.resolve(peer)));
        if (leftOut.contains(self)) {
            throw new IllegalArgumentException("this peer cannot exclude itself; run the command at another peer");
        }
        members.live().stream().filter(member -> !member.writes()).forEach(member -> leftOut.add(member.peer()));
        TrustPolicy policy = parts.of(TrustPolicy.class).get();
        List<PeerId> participants = members.members().stream()
                .filter(peer -> peer.equals(self) || (policy.isTrusted(peer) && !leftOut.contains(peer)))
                .toList();
        return new Rotation(self, participants, members, queries, remedy);
    }

    private SecretFingerprints row(PeerId peer, KeyringState state) {
        return new SecretFingerprints(
                peer,
                parts.of(PeerNames.class).get().name(peer),
                state.current(),
                state.next(),
                state.previous(),
                state.obstacle());
    }

    /** Stops answering other peers. The host keeps its secrets. */
    @Deactivate
    public void close() {

        parts.close();
    }
}
