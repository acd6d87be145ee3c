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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;

/** Finds the commands of third-party bundles. The peer is asked only about words that this program does not know. */
final class PeerCommandLookup {
    /** A typing error should not wait long for a peer that does not respond; {@code --timeout} replaces this limit. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private List<Command<CommandRun>> commands = List.of();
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
                failure = "\nA third-party bundle may have the command, but the peer refused to list its commands.";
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

    /** The known commands, followed by the peer's other ones. */
    List<Command<CommandRun>> added(List<Command<CommandRun>> known) {
        List<Command<CommandRun>> all = new ArrayList<>(known);
        all.addAll(besides(known));
        return all;
    }

    /** The peer's commands that are not among the known ones. */
    List<Command<CommandRun>> besides(List<? extends Command<?>> known) {
        return commands.stream()
                .filter(command ->
                        known.stream().noneMatch(other -> other.spellings().contains(command.path())))
                .toList();
    }

    /** A line that says why the peer's commands are missing; empty if they are not, or if no peer is running. */
    String failure() {
        return failure.isEmpty() ? "" : failure.strip() + "\n";
    }

    /** The message for words that neither this program nor the peer knows. */
    String unknown(Selection selection) {
        List<String> typed = selection.typed();
        boolean late = selection.rest().stream().anyMatch(GlobalOptions::choosesConnection);
        return "No help topic for '" + typed.get(typed.size() - 1) + "'" + failure
                + (late
                        ? "\nFor a command of a third-party bundle, put --host and the credentials before the command."
                        : "");
    }
}
