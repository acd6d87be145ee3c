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
import java.util.stream.Stream;
import org.apache.karaf.shell.api.console.Candidate;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.CommandLine;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Parser;
import org.apache.karaf.shell.api.console.Session;
import org.jspecify.annotations.Nullable;

/** A command in our scope that completes its own words. Any thread. */
abstract class CompletedCommand implements Command, Completer {
    /** The scope of all our commands. */
    static final String SCOPE = "cluster";

    private static final int MAX_COMPLETED_WORDS = 1000;

    /** Whether this is another spelling of a command, which runs but is not offered. */
    abstract boolean isAlias();

    /** Completes a prefix that follows the command's name and the given words. */
    abstract List<String> candidatesAfter(List<String> before, String prefix);

    /**
     * What the word under the cursor could become, when the line is one of this command.
     *
     * @param index the word
     * @param position the cursor in it
     */
    final List<String> candidates(String[] words, int index, int position) {
        String name = getName();
        String full = SCOPE + ":" + name;
        String word = index < words.length ? words[index] : "";
        String prefix = word.substring(0, Math.min(position, word.length()));
        if (index == 0) {
            return Stream.of(full, name)
                    .filter(text -> !isAlias() && text.startsWith(prefix))
                    .limit(1)
                    .toList();
        }
        if (words.length > MAX_COMPLETED_WORDS || !(words[0].equals(full) || words[0].equals(name))) {
            return List.of();
        }
        return candidatesAfter(List.of(words).subList(1, Math.min(index, words.length)), prefix);
    }

    @Override
    public final String getScope() {
        return SCOPE;
    }

    @Override
    public final Completer getCompleter(boolean scoped) {
        return this;
    }

    @Override
    public final @Nullable Parser getParser() {
        return null;
    }

    @Override
    public final int complete(Session session, CommandLine line, List<String> candidates) {
        candidates.addAll(candidates(line));
        return line.getBufferPosition() - line.getArgumentPosition();
    }

    @Override
    public final void completeCandidates(Session session, CommandLine line, List<Candidate> candidates) {
        candidates(line).forEach(text -> candidates.add(new Candidate(text, !text.endsWith("/"))));
    }

    private List<String> candidates(CommandLine line) {
        return candidates(line.getArguments(), line.getCursorArgumentIndex(), line.getArgumentPosition());
    }
}
