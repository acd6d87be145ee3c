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
package org.pinion.cli.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.DefaultDatastore;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.GoText;
import org.pinion.cli.launcher.ProfileFlag;
import org.pinion.cli.launcher.Prompt;
import org.pinion.cli.launcher.Providers;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.InitResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Makes service.json, identity.json and peerstore. */
@Command(
        name = "init",
        header = "Creates a configuration and an identity",
        description = {
            "Begin with \"init --private\", which needs no Kubo and keeps the content off the public IPFS network.",
            "",
            "Writes service.json from the defaults and the CLUSTER_* environment variables, identity.json with a",
            "new key unless it exists, and an empty peerstore. Given a URL, service.json contains only that URL,",
            "and the configuration is fetched from it at every start.",
            "",
            "The cluster secret is generated unless CLUSTER_SECRET is set or --custom-secret prompts for it.",
            "With --join, the secret, the consensus, the kind of IPFS node and the shared settings come from the",
            "cluster that issued the invitation."
        })
final class InitCommand implements Callable<Integer> {
    private static final String SECRET = "CLUSTER_SECRET";

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ServiceCommand program;

    @Option(
            names = "--consensus",
            description = "consensus component: crdt or raft; by default raft with --private, and otherwise crdt")
    private String consensus = "crdt";

    @Option(
            names = "--datastore",
            description = "datastore: badger, badger3, leveldb, pebble (all mean rocksdb), rocksdb, mvstore; by default"
                    + " pebble, or mvstore on a platform without RocksDB")
    private @Nullable String datastore;

    @Option(
            names = "--ipfs",
            defaultValue = "kubo",
            description = "kubo: use a Kubo daemon over its RPC API; embedded: run an IPFS node in the peer")
    private String ipfs = "kubo";

    @Option(
            names = {"--custom-secret", "-s"},
            description = "prompt for the secret")
    private boolean customSecret;

    @Option(names = "--peers", description = "comma-separated peer addresses for the peerstore and trusted_peers")
    private @Nullable String peers;

    @Option(
            names = {"--force", "-f"},
            description = "overwrite existing files without confirmation; backups are kept")
    private boolean force;

    @Option(names = "--randomports", description = "choose free ports for all listeners")
    private boolean randomPorts;

    @Mixin
    private ProfileFlag profile = new ProfileFlag();

    @Mixin
    private JoinOption join = new JoinOption();

    @Mixin
    private NetworkOptions network = new NetworkOptions();

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec command;

    @Parameters(paramLabel = "[http-source-url]", arity = "0..*")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException {
        Path folder = program.folder();
        if (network.isGiven() && !command.commandLine().getParseResult().hasMatchedOption("--ipfs")) {
            ipfs = "embedded";
        }
        if (join.isGiven(program.surroundings)) {
            return join(folder);
        }
        boolean follows =
                "follower".equals(profile.environment(program.surroundings).get("CLUSTER_PROFILE"));
        if (network.isPrivate()
                && !follows
                && !command.commandLine().getParseResult().hasMatchedOption("--consensus")) {
            consensus = "raft";
        }
        if (network.acceptsPlugins() && !arguments.isEmpty()) {
            throw new CommandFailed(
                    "making the configuration: --plugins cannot be combined with a source URL, because a plugin's settings are saved in service.json");
        }
        if (network.isGiven() && !arguments.isEmpty()) {
            throw new CommandFailed(
                    "making the configuration: --private and --swarm-key cannot be combined with a source URL, which decides all settings");
        }
        List<Multiaddr> addresses = addresses();
        Path service = folder.resolve("service.json");
        boolean exists = Files.exists(service);
        if (!exists && !Files.exists(folder.resolve("identity.json"))) {
            return make(folder, addresses, force);
        }
        FolderLock lock = FolderLock.take(folder, ServiceCommand.NAME);
        try {
            Prompt prompt = new Prompt(program.surroundings.in(), program.surroundings.out());
            if (exists && !force && !prompt.yes("The configuration file will be overwritten. Continue?")) {
                return 0;
            }
            return make(folder, addresses, true);
        } finally {
            lock.close();
        }
    }

    private int join(Path folder) throws IOException {
        String store = datastore == null ? DefaultDatastore.choose(program.surroundings) : chooseDatastore();
        InitOptions flags = new InitOptions(
                consensus,
                store,
                ipfs,
                "",
                randomPorts,
                List.of(),
                force,
                network.addTo(profile.environment(program.surroundings)));
        InitResult result = join.run(program.surroundings, folder, flags, arguments);
        result.lines().forEach(program.surroundings.err()::println);
        program.surroundings.err().print(program.nextStep(false)); // The lines say whether it needs Kubo.
        return 0;
    }

    private List<Multiaddr> addresses() {
        List<Multiaddr> addresses = new ArrayList<>();
        if (peers == null || peers.isEmpty()) {
            return addresses;
        }
        for (String item : peers.split(",", -1)) {
            String address = item.strip();
            try {
                addresses.add(GoText.multiaddr(address));
            } catch (IllegalArgumentException e) {
                throw new CommandFailed("parsing peer multiaddress: " + address + ": " + e.getMessage(), e);
            }
        }
        return addresses;
    }

    private String chooseDatastore() {
        // With a source URL the fetched configuration names the datastore.
        boolean isFetched = !arguments.isEmpty();
        if (datastore == null && !isFetched) {
            return DefaultDatastore.choose(program.surroundings);
        }
        if (isFetched || !DefaultDatastore.PORTABLE.equals(datastore)) {
            DefaultDatastore.warnWithoutRocksDb(program.surroundings);
        }
        return datastore == null ? "pebble" : datastore;
    }

    private int make(Path folder, List<Multiaddr> addresses, boolean overwrite) throws IOException {
        Map<String, String> environment = network.addTo(profile.environment(program.surroundings));
        String secret = "";
        if (customSecret && arguments.isEmpty()) {
            secret = new Prompt(program.surroundings.in(), program.surroundings.out())
                    .ask(
                            "Enter cluster secret (32-byte hex string): ",
                            "the variable CLUSTER_SECRET gives the secret too");
            if (secret.isEmpty()) {
                environment.put(SECRET, ""); // an empty answer is an open network, whatever the environment says
            }
        }
        InitOptions options = new InitOptions(
                consensus, chooseDatastore(), ipfs, secret, randomPorts, addresses, overwrite, environment);
        InitResult result = arguments.isEmpty()
                ? Providers.configFiles().init(folder, options)
                : Providers.configFiles().initFromSource(folder, arguments.get(0), options);
        result.lines().forEach(program.surroundings.err()::println);
        program.surroundings.err().print(program.nextStep(ipfs.equals("kubo") && arguments.isEmpty()));
        return 0;
    }
}
