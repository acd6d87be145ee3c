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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.InitResult;
import org.pinion.spi.config.internal.InvitationRedeemer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The option {@code --join} of {@code init}: finds the invitation and creates the invited peer's files. */
final class JoinOption {
    private static final String VARIABLE = "CLUSTER_INVITATION";
    private static final int MAX_INPUT_BYTES = 16 * 1024;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec init;

    @Option(
            names = "--join",
            paramLabel = "INVITATION",
            description =
                    "join a cluster with an invitation from \"ipfs-cluster-ctl peers invite\"; - reads it from standard"
                            + " input, and " + VARIABLE + " can hold it instead")
    private @Nullable String value;

    boolean isGiven(Surroundings surroundings) {
        return value != null
                || !surroundings.environment().getOrDefault(VARIABLE, "").isBlank();
    }

    /**
     * Redeems the invitation and writes the files.
     *
     * @param arguments the positional arguments; a shell makes them of the later lines of a wrapped invitation
     */
    InitResult run(Surroundings surroundings, Path folder, InitOptions flags, List<String> arguments)
            throws IOException {
        ParseResult parsed = init.commandLine().getParseResult();
        for (String option : List.of("--consensus", "--custom-secret", "--peers", "--private")) {
            if (parsed.hasMatchedOption(option)) {
                throw conflict(option);
            }
        }
        if (arguments.stream().anyMatch(argument -> argument.contains("://"))) {
            throw conflict("a source URL");
        }
        String invitation = read(surroundings) + String.join("", arguments);
        InitOptions options = new InitOptions(
                flags.consensus(),
                flags.datastore(),
                parsed.hasMatchedOption("--ipfs") || parsed.hasMatchedOption("--swarm-key") ? flags.ipfs() : "",
                "",
                flags.randomPorts(),
                List.of(),
                flags.force(),
                flags.environment());
        ConfigFiles files = Providers.configFiles();
        InvitationRedeemer redeemer = Providers.one(InvitationRedeemer.class);
        // Taking the lock would create the folder, and a failure must leave none behind.
        FolderLock lock = Files.isDirectory(folder) ? FolderLock.take(folder, ServiceCommand.NAME) : null;
        try (lock) {
            return files.init(folder, options, invitation, redeemer);
        }
    }

    private CommandFailed conflict(String other) {
        return new CommandFailed(
                "joining: " + other + " cannot be combined with " + (value == null ? VARIABLE : "--join")
                        + ", because the cluster decides the consensus, the secret and the peers");
    }

    private String read(Surroundings surroundings) throws IOException {
        if (value == null) {
            return surroundings.environment().getOrDefault(VARIABLE, "");
        }
        if (!value.equals("-")) {
            return value;
        }
        if (System.console() != null) {
            surroundings.err().println("Paste the invitation, then press Enter and Ctrl-D.");
        }
        return new String(surroundings.in().readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8);
    }
}
