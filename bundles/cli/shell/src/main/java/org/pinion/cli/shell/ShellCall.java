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
package org.pinion.cli.shell;

import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.command.Options;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.query.PeerNames;

/** One run of a command in the process of the peer, through its endpoints or its services. For one thread. */
final class ShellCall extends CommandRun {
    private final Services services;
    private final ShellUser user;
    private final Screen screen;
    private final Surroundings around;

    ShellCall(
            ShellUser user,
            Options words,
            InstantSource clock,
            Services services,
            ClusterClient client,
            Executor sender,
            Screen output,
            Surroundings around) {
        super(words, clock, client, sender, encoding(words), output);
        this.services = services;
        this.user = user;
        this.screen = output;
        this.around = around;
    }

    private static Encoding encoding(Options words) {
        String name = words.value(Encoding.option().name());
        Encoding encoding = name.isEmpty() ? Encoding.TEXT : Encoding.of(name);
        if (encoding == null) {
            throw ShellFailure.usage("unknown encoding \"" + name + "\"; use one of "
                    + String.join(", ", Encoding.option().words()));
        }
        return encoding;
    }

    ShellUser user() {
        return user;
    }

    <T> T service(Class<T> type) {
        return services.get(type);
    }

    /** A service that the command can do without. */
    <T> Optional<T> optionalService(Class<T> type) {
        return Optional.ofNullable(services.find(type));
    }

    @Override
    protected Surroundings surroundings() {
        return around;
    }

    /** A peer by its id, or by its name when one peer has it. */
    @Override
    public PeerId peer(String text, String doing) {
        PeerNames members = services.find(PeerNames.class);
        try {
            return members == null ? PeerId.parse(text) : members.resolve(text);
        } catch (ClusterException e) {
            throw ShellFailure.usage(String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw ShellFailure.usage("not the ID or name of a peer: \"" + text + "\"");
        }
    }

    @Override
    protected Optional<Predicate<String>> prompt() {
        return screen.prompt();
    }

    @Override
    protected boolean isLenient() {
        return false;
    }

    @Override
    public RuntimeException unusable(String option, @Nullable String why) {
        return ShellFailure.usage("--" + option + ": " + why);
    }

    @Override
    public RuntimeException wrong(String doing, @Nullable String why) {
        return ShellFailure.usage(String.valueOf(why));
    }

    @Override
    public RuntimeException failed(String doing, @Nullable String why) {
        return ShellFailure.failed(String.valueOf(why));
    }

    @Override
    protected RuntimeException partial(String why) {
        return ShellFailure.partial(why);
    }

    @Override
    protected RuntimeException tooLate(Cid cid) {
        return ShellFailure.failed(
                "timed out after " + option("wait-timeout") + "; cluster:status " + cid + " shows the progress");
    }

    @Override
    protected RuntimeException interrupted() {
        return ShellFailure.interrupted();
    }
}
