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
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.DefaultDatastore;
import org.pinion.cli.launcher.ProfileFlag;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.FollowerFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Makes the folder of a cluster. */
@Command(
        name = "init",
        header = "Initializes a follower peer with the configuration at a URL",
        description = {
            "The configuration is fetched at every start. An address without http:// or https:// is a DNSLink or IPNS",
            "name, which is resolved by the gateway of this machine's IPFS daemon, or by the embedded node."
        })
final class InitCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ClusterCommand parent;

    @Option(names = "--gateway", hidden = true, description = "gateway that resolves a DNSLink [$IPFS_GATEWAY]")
    private String gateway = "";

    @Option(
            names = "--ipfs",
            description = "kubo: use the IPFS daemon that the cluster's configuration names; embedded: run an IPFS"
                    + " node inside the peer")
    private String ipfs = "kubo";

    @Option(
            names = "--share",
            description =
                    "share of the cluster's pins to keep: a number of pins, or a size such as 100GB; all if omitted")
    private String share = "";

    @Mixin
    private ProfileFlag profile = new ProfileFlag();

    @Parameters(paramLabel = "<url>", arity = "0..*")
    private List<String> urls = List.of();

    @Override
    public Integer call() throws IOException {
        FollowedCluster cluster = parent.cluster;
        if (cluster.isInitialized()) {
            parent.surroundings.err().println("Configuration for this cluster already exists.");
            parent.surroundings.err().println("Please delete " + cluster.folder() + " if you wish to re-initialize.");
            return 1;
        }
        make(
                parent.surroundings,
                cluster,
                urls.isEmpty() ? null : urls.get(0),
                gateway,
                new Local(ipfs, share),
                profile);
        return 0;
    }

    /** Writes the files and tells about them. Nothing is fetched. */
    static void make(
            Surroundings surroundings,
            FollowedCluster cluster,
            @Nullable String url,
            String gateway,
            Local local,
            ProfileFlag profile)
            throws IOException {
        if (url == null || url.isBlank()) {
            throw new CommandFailed("initializing " + cluster.name()
                    + ": configuration URL not provided; use: " + FollowCommand.NAME + " " + cluster.name()
                    + " init <url>");
        }
        local.check();
        Path folder = cluster.folder();
        InitOptions options = new InitOptions(
                "crdt",
                DefaultDatastore.choose(surroundings),
                local.ipfs(),
                "",
                false,
                List.of(),
                false,
                profile.environment(surroundings));
        String source = local.isEmbedded()
                ? Source.ofEmbedded(url, gateway, surroundings)
                : Source.address(url, gateway, surroundings);
        List<String> notes = Providers.one(FollowerFiles.class).initFollower(folder, source, local.share(), options);
        PrintStream out = surroundings.out();
        out.println("Identity written to " + folder.resolve("identity.json") + ".");
        out.println("Configuration written to " + folder.resolve("service.json") + ".");
        out.println("Cluster \"" + cluster.name() + "\" follower peer initialized.");
        notes.forEach(out::println);
        out.println();
        out.println("You can now use \"" + FollowCommand.NAME + " " + cluster.name()
                + " run\" to start a follower peer for this cluster.");
        if (!local.isEmbedded()) {
            out.println("(Remember to start your IPFS daemon before)");
        }
    }
}
