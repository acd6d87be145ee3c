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
package org.pinion.config.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.SectionNames;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.InitResult;
import org.pinion.spi.config.internal.InvitationRedeemer;

/** Creates the files of an invited peer, as {@link org.pinion.spi.config.internal.ConfigFiles} describes. For one use. */
public final class MemberInitializer {
    private static final String ROUTING = "CLUSTER_EMBEDDED_ROUTING";

    private final Path folder;
    private final Path identityFile;
    private final InitOptions options;
    private final List<String> lines = new ArrayList<>();
    private boolean createdFolder;
    private boolean createdIdentity;

    public MemberInitializer(Path folder, InitOptions options) {
        this.folder = folder.toAbsolutePath().normalize();
        this.identityFile = this.folder.resolve(IdentityFile.FILE);
        this.options = options;
    }

    /** Whatever can be checked without the cluster is checked before the invitation is used. */
    public InitResult join(String invitation, InvitationRedeemer redeemer) throws IOException {
        checkFolder();
        String ipfs = options.ipfs().isEmpty() ? "embedded" : options.ipfs();
        new PeerInitializer(folder, options("crdt", ipfs, List.of(), options.environment())).prepare();
        IdentityFile identity = PeerInitializer.identity(folder, options.environment());
        String document;
        try {
            document = redeemer.redeem(invitation, identity.key(), () -> save(identity));
        } catch (ClusterException e) {
            if (createdIdentity && e.code().retryable()) {
                throw new ClusterException(
                        e.code(), e.getMessage() + ". Keep " + identityFile + ", which the next attempt needs", e);
            }
            removeIdentity();
            throw e;
        }
        try {
            return write(MemberTemplate.parse(document), redeemer.addressesIn(invitation));
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "joining: this release cannot use the cluster's settings: " + LoadedConfig.text(e)
                            + ". Install the cluster's release and run the command again with the same folder",
                    e);
        }
    }

    private void checkFolder() throws IOException {
        Optional<Path> data = peerData();
        if (data.isPresent()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "joining: " + folder + " belongs to a peer that has been started (it has "
                            + folder.relativize(data.get())
                            + "), whose pins would be merged into the cluster or replaced."
                            + " Choose a new folder with --config; nothing was changed");
        }
        if (Files.exists(folder.resolve(ServiceFile.FILE)) && !options.force()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "joining: " + folder.resolve(ServiceFile.FILE) + " exists. Replace it with --force, which keeps a"
                            + " copy, or choose a new folder with --config; nothing was changed");
        }
    }

    /** A folder that only a daemon or an import creates. */
    private Optional<Path> peerData() throws IOException {
        Optional<Path> store = Stream.of(SectionNames.GO_DATASTORES, SectionNames.ENGINES, Set.of("raft"))
                .flatMap(Set::stream)
                .map(folder::resolve)
                .filter(Files::isDirectory)
                .findFirst();
        if (store.isPresent() || !Files.isDirectory(PeerPaths.own(folder))) {
            return store;
        }
        try (Stream<Path> entries = Files.list(PeerPaths.own(folder))) {
            return entries.filter(Files::isDirectory).findFirst();
        }
    }

    /** The invitation becomes bound to the identity, so the identity has to be durable first. */
    private void save(IdentityFile identity) throws IOException {
        if (IdentityFile.isMissing(folder)) {
            createdFolder = !Files.exists(folder);
            PrivateFiles.createFolder(folder);
            PrivateFiles.writeAtomically(identityFile, identity.toFile());
            createdIdentity = true;
            lines.add("new identity written to " + identityFile);
        }
    }

    private void removeIdentity() throws IOException {
        if (createdIdentity) {
            Files.delete(identityFile);
        }
        if (createdFolder) {
            Files.delete(folder);
        }
    }

    private InitResult write(MemberTemplate template, List<Multiaddr> inviter) throws IOException {
        String ipfs = options.ipfs();
        if (ipfs.isEmpty()) {
            ipfs = template.embedded() ? "embedded" : "kubo";
        }
        Map<String, String> environment = new HashMap<>(options.environment());
        if (ipfs.equals("kubo")) {
            lines.add(
                    "this peer needs a running Kubo daemon (ipfs daemon), which the invitation does not configure. If the cluster's IPFS nodes"
                            + " are off the public network, configure it like them before you start the peer.");
        } else if (!template.embedded() && environment.putIfAbsent(ROUTING, "none") == null) {
            lines.add(
                    "the embedded IPFS node has \"routing\": \"none\", because the inviting peer's Kubo may be private."
                            + " If it has a swarm.key, run init again with --force and --swarm-key.");
        }
        if (template.secret().isEmpty()) {
            environment.putIfAbsent("CLUSTER_SECRET", "");
        }
        List<Multiaddr> outer = inviter.stream()
                .filter(address -> !template.peers().contains(address))
                .toList();
        if (!outer.isEmpty()) {
            // The peerstore keeps only the addresses that a peer knows of itself.
            environment.putIfAbsent(
                    "CLUSTER_PEERADDRESSES",
                    outer.stream().map(Multiaddr::toString).collect(Collectors.joining(",")));
        }
        List<Multiaddr> peers =
                Stream.concat(outer.stream(), template.peers().stream()).toList();
        InitOptions member = options(template.consensus(), ipfs, peers, environment);
        InitResult result = new PeerInitializer(folder, member).createMember(template);
        List<String> all = new ArrayList<>(result.lines());
        all.addAll(lines);
        return new InitResult(result.peer(), all);
    }

    private InitOptions options(String consensus, String ipfs, List<Multiaddr> peers, Map<String, String> environment) {
        return new InitOptions(
                consensus, options.datastore(), ipfs, "", options.randomPorts(), peers, options.force(), environment);
    }
}
