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
package org.pinion.client.catalogue;

import java.util.List;
import java.util.function.UnaryOperator;
import org.pinion.client.command.HelpText;
import org.pinion.client.command.Option;

/**
 * Help pages of commands, as a program spells them. Any thread.
 *
 * @param form how wide they are
 * @param spelling makes of {@code pin add} what is typed to run it
 * @param outside whether this is typed into a shell of the system
 */
public record HelpPage(HelpText form, UnaryOperator<String> spelling, boolean outside) {
    private static final int MARGIN = 3;
    private static final String REFERENCES =
            "Give content as a CID, an IPFS path, or an ipfs://, ipns:// or gateway URL. A Pinion peer also takes"
                    + " the name of a pin, or of a site for its live version. A path may follow each of them.";

    /**
     * The page of a command.
     *
     * @param options those of the program included
     */
    public String of(Command<?> command, List<Option> options) {
        StringBuilder usage = new StringBuilder(" [options]");
        command.arguments().forEach(argument -> usage.append(' ').append(argument.shown()));
        StringBuilder out = new StringBuilder(head(command.path(), command.summary(), usage.toString()));
        if (!command.description().isEmpty()) {
            out.append("\nDESCRIPTION:\n");
            boolean takesContent = command.arguments().stream().anyMatch(argument -> argument.source() == Source.CID);
            form.paragraphs(
                    out,
                    takesContent ? command.description().stripTrailing() + "\n" + REFERENCES : command.description());
        }
        out.append("\nOPTIONS:\n");
        options.forEach(option -> form.option(out, option));
        List<Command.Example> examples = examples(command);
        if (!examples.isEmpty()) {
            out.append("\nEXAMPLES:\n");
        }
        for (Command.Example example : examples) {
            out.append("   ")
                    .append(example.with(spelling.apply(command.path())))
                    .append('\n');
            form.wrapped(out, "      " + example.remark(), 2 * MARGIN);
        }
        return out.toString();
    }

    /** The examples that work here. */
    public List<Command.Example> examples(Command<?> command) {
        return command.examples().stream()
                .filter(example -> outside || !example.outside())
                .toList();
    }

    /** The start of a page: what it is about, and how that is used. */
    public String head(String path, String summary, String usage) {
        StringBuilder out = new StringBuilder("NAME:\n");
        form.wrapped(out, "   " + spelling.apply(path) + " - " + summary, MARGIN);
        return out.append("\nUSAGE:\n   ")
                .append((spelling.apply(path) + usage).strip())
                .append('\n')
                .toString();
    }
}
