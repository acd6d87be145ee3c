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
package org.pinion.cli.follow;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Daemon;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.NewStoreFlag;
import org.pinion.cli.launcher.ProfileFlag;
import org.pinion.cli.launcher.Providers;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.config.internal.FollowerFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Runs the peer until a signal ends it. */
@Command(
        name = "run",
        header = "Runs the follower peer",
        description = "Waits up to two minutes each for the gateway of a DNSLink and for the IPFS daemon.")
final class RunCommand implements Callable<Integer> {
    private static final Duration GATEWAY_WAIT = Duration.ofMinutes(2);
    private static final int TRIES = 120;
    private static final long IPFS_MILLIS = 1000;
    private static final int LIST_TRIES = 50;
    private static final long LIST_MILLIS = 100;
    private static final int TOLD_EVERY = 10;

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ClusterCommand parent;

    @Option(
            names = "--init",
            description = "initialize the peer with the configuration at this URL, unless it is initialized")
    private @Nullable String init;

    @Option(names = "--gateway", hidden = true, description = "gateway that resolves a DNSLink [$IPFS_GATEWAY]")
    private String gateway = "";

    @Option(names = "--ipfs", description = "with --init: kubo or embedded, as for init")
    private String ipfs = "kubo";

    @Option(names = "--share", description = "with --init: share of the cluster's pins to keep, as for init")
    private String share = "";

    @Mixin
    private ProfileFlag profile = new ProfileFlag();

    @Mixin
    private NewStoreFlag newStore = new NewStoreFlag();

    @Override
    public Integer call() throws IOException {
        PrintStream out = parent.surroundings.out();
        FollowedCluster cluster = parent.cluster;
        if (init != null && cluster.isInitialized()) {
            out.println("Configuration for this cluster already exists. Skipping initialization.");
            out.println("If you wish to re-initialize, simply delete " + cluster.folder());
            out.println();
        } else if (init != null) {
            InitCommand.make(parent.surroundings, cluster, init, gateway, new Local(ipfs, share), profile);
        }
        if (parent.isMissing()) {
            return 1;
        }
        out.println("Starting the IPFS Cluster follower peer for \"" + cluster.name() + "\".");
        out.println("CTRL-C to stop it.");
        out.flush();
        Map<String, String> flags = new HashMap<>(FollowedCluster.FLAGS);
        flags.putAll(newStore.flags(parent.surroundings));
        List<Setting> settings = TemplateWait.settings(parent.surroundings, cluster, GATEWAY_WAIT);
        awaitIpfs(IpfsNode.of(settings));
        awaitList(cluster.folder());
        reservePorts(cluster.folder());
        String source = Source.of(cluster.folder());
        // what was just fetched counts for the rest of the start
        boolean fetched = settings.stream().anyMatch(setting -> setting.from().equals(source));
        flags.put("pinion.fetched", Boolean.toString(fetched));
        flags.put("pinion.daemon", "true");
        flags.put("pinion.loglevel", "restapilog:error");
        return Daemon.run(parent.surroundings, FollowCommand.NAME, cluster.folder(), flags);
    }

    /** Under the lock, because the ports of a peer that already runs would look taken. */
    private void reservePorts(Path folder) throws IOException {
        try (FolderLock lock = FolderLock.take(folder, FollowCommand.NAME)) {
            lock.writePid();
            Providers.one(FollowerFiles.class)
                    .reservePorts(folder, parent.surroundings.environment())
                    .forEach(parent.surroundings.err()::println);
        }
    }

    /** While the peer is down, {@code list} has its folder for a moment. */
    private static void awaitList(Path folder) {
        for (int i = 0; i < LIST_TRIES && FolderLock.runningPeer(folder).isPresent(); i++) {
            Pause.of(LIST_MILLIS, folder);
        }
    }

    private void awaitIpfs(IpfsNode node) {
        if (node.isEmbedded()) {
            return;
        }
        PrintStream out = parent.surroundings.out();
        out.println("Checking if IPFS is online (will wait for 2 minutes)...");
        out.flush();
        for (int i = 0; !node.isOnline(); i++) {
            if (i == TRIES) {
                throw new CommandFailed("waiting for " + node.address()
                        + ": timed out waiting for IPFS to be available; start the IPFS daemon, or follow the cluster"
                        + " with an IPFS node inside: init --ipfs embedded");
            }
            if (i % TOLD_EVERY == 0) {
                out.println("waiting for IPFS to become available on " + node.address() + "...");
                out.flush();
            }
            Pause.of(IPFS_MILLIS, node);
        }
    }
}
