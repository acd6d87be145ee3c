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

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.karaf.shell.api.console.Session;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.reader.impl.history.DefaultHistory;
import org.pinion.common.Redaction;
import org.pinion.spi.endpoint.Endpoint;

/**
 * The history of a terminal. A line that may hold a secret can be recalled in its session, but is not written to the file. It is
 * left out whole, because running it again with a placeholder would set the placeholder. For one thread.
 */
final class ShellHistory extends DefaultHistory {
    /** The commands without an endpoint that take the value of any setting. */
    private static final List<String> SETTERS = List.of("config-set", "property-set", "property-append");

    private final Supplier<List<Endpoint>> endpoints;

    ShellHistory(Supplier<List<Endpoint>> endpoints) {
        this.endpoints = endpoints;
    }

    /** Replaces the history of a session that has not run yet. */
    void install(Session session) {
        ((LineReaderImpl) session.get(".jline.reader")).setHistory(this);
        session.put(".jline.history", this);
    }

    @Override
    public boolean isPersistable(Entry entry) {
        String line = entry.line();
        // Both "webhooks create" and "webhooks-create" run a command.
        String dashed = line.replaceAll("\\s+", "-");
        return Redaction.redact(line).equals(line)
                && !namesSecret(line)
                && commandsWithSecrets().noneMatch(dashed::contains);
    }

    /** Covers mistyped commands. A plain word such as "secret" is a command, not a setting. */
    private static boolean namesSecret(String line) {
        return Stream.of(line.split("[^\\w.-]+"))
                .anyMatch(word -> !word.matches("[a-z]+") && Redaction.isSecretName(word));
    }

    private Stream<String> commandsWithSecrets() {
        return Stream.concat(
                SETTERS.stream(),
                endpoints.get().stream()
                        .filter(endpoint -> !endpoint.secretParameters().isEmpty())
                        .flatMap(endpoint -> endpoint.command().stream())
                        .flatMap(command -> command.spellings().stream())
                        .map(words -> words.replace(' ', '-')));
    }
}
