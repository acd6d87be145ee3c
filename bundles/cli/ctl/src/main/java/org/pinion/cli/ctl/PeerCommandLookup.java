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
package org.pinion.cli.ctl;

import java.net.SocketException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.ClientRun;
import org.pinion.client.catalogue.Command;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureEndpoints;

/** The commands that the peer's bundles contribute. It is requested only for words that no built-in command has. */
final class PeerCommandLookup {
    /** A typing error should not wait long for a peer that does not respond; {@code --timeout} replaces this limit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** New users type these from the Start page, so they are no typing errors. */
    private static final Set<String> INVITATION_WORDS = Set.of("invite", "invitations");

    private static final String NO_INVITATIONS =
            "\nInvitations need a running Pinion peer that supports them. This one is"
                    + " stopped or still starting, or it runs IPFS Cluster or an earlier release; for those, start the new peer"
                    + " with the cluster secret and --bootstrap.";

    private List<Command<ClientRun>> commands = List.of();
    private String failure = "";
    private @Nullable ApiException refusal;

    /** Sends the request. A failure leaves the list empty. */
    PeerCommandLookup(ClientSettings settings) {
        try (ClusterClient client =
                new ClusterClient(settings.timeout().isZero() ? settings.withTimeout(TIMEOUT) : settings)) {
            commands = Commands.contributed(client);
        } catch (ApiException e) {
            // With no peer running the word is most likely a typing error; any other failure may hide a real command.
            if (e.code() == 401 || e.code() == 429) {
                refusal = e;
            } else if (!(e.getCause() instanceof SocketException)) {
                failure = "\nThe peer's contributed commands could not be listed: "
                        + TerminalText.safe(String.valueOf(e.getMessage()));
            }
        }
    }

    /** The peer's refusal of the credentials; null if there was none. */
    @Nullable
    ApiException refusal() {
        return refusal;
    }

    /** The command that a command line begins with; null if there is none. */
    @Nullable
    Command<ClientRun> find(List<String> words) {
        String two = words.size() < 2 ? "" : words.get(0) + " " + words.get(1);
        return commands.stream()
                .filter(command ->
                        command.path().equals(words.get(0)) || command.path().equals(two))
                .max(Comparator.comparingInt(command -> command.path().length()))
                .orElse(null);
    }

    /** The commands of a group. */
    List<Command<ClientRun>> members(String group) {
        return commands.stream()
                .filter(command -> command.group().equals(group))
                .toList();
    }

    /** The failure for a command whose last word neither this program nor the peer knows. */
    CtlException unknown(List<String> words) {
        String word = words.get(words.size() - 1);
        String typed = String.join(" ", words);
        Optional<String> feature = FeatureEndpoints.ofCommand(typed);
        // A Pinion peer always lists some commands, so an empty list says nothing about features.
        if (feature.isPresent()
                && !commands.isEmpty()
                && commands.stream()
                        .noneMatch(other ->
                                FeatureEndpoints.ofCommand(other.path()).equals(feature))) {
            return new CtlException(
                    CtlException.NO_SUCH_TOPIC, FeatureCatalog.needs("The command '" + typed + "'", feature.get()));
        }
        String reason = failure.isEmpty() && INVITATION_WORDS.contains(word) ? NO_INVITATIONS : failure;
        return new CtlException(CtlException.NO_SUCH_TOPIC, "No help topic for '" + word + "'" + reason);
    }
}
