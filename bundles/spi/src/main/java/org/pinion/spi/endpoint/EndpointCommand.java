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
package org.pinion.spi.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.pinion.spi.PluginApi;

/**
 * The command of {@code ipfs-cluster-ctl} and of the shell that calls an endpoint. Its help comes from the endpoint's summary and
 * parameters. The response is shown as a table if there are columns, else by the template if there is one, else field by field.
 * Each line of a stream and each item of an array is one row. A field is named by its keys, joined with dots.
 *
 * @param words one or two lower-case words, such as {@code greeting show}
 * @param arguments the parameters that are positional arguments, in order; all other parameters are flags
 * @param columns the columns of the table
 * @param template one line with fields in braces, such as <code>{name} has {count} pins</code>; may be empty
 * @param description paragraphs that follow the summary in the help; may be empty
 * @param examples for the help; the first is the most usual
 * @param aliases other words that run the command, such as a short form; help and completion do not show them
 */
@PluginApi
public record EndpointCommand(
        String words,
        List<String> arguments,
        List<Column> columns,
        String template,
        String description,
        List<Example> examples,
        List<String> aliases) {
    private static final Pattern WORDS = Pattern.compile("[a-z][a-z0-9-]*( [a-z][a-z0-9-]*)?");

    /**
     * A column of a table.
     *
     * @param title its heading
     * @param field the field that it shows
     * @param terminalOnly whether a pipe gets the output without this column
     */
    public record Column(String title, String field, boolean terminalOnly) {
        /** A column for terminals and pipes. */
        public Column(String title, String field) {
            this(title, field, false);
        }
    }

    /**
     * A use of the command.
     *
     * @param line with <code>{}</code> for the command, which ctl and the shell spell differently: <code>{} --times 2 Ada</code>
     * @param remark what it does, such as "greets Ada twice"
     */
    public record Example(String line, String remark) {}

    /** Checks the words and copies the lists. */
    public EndpointCommand {
        arguments = List.copyOf(arguments);
        columns = List.copyOf(columns);
        examples = List.copyOf(examples);
        aliases = List.copyOf(aliases);
        for (String spelling : plus(aliases, words)) {
            if (!WORDS.matcher(spelling).matches()) {
                throw new IllegalArgumentException(
                        "a command must be one or two lower-case words: \"" + spelling + "\"");
            }
        }
    }

    /** A command without a description, examples or aliases. */
    public EndpointCommand(String words, List<String> arguments, List<Column> columns, String template) {
        this(words, arguments, columns, template, "", List.of(), List.of());
    }

    /** A command with the given parameters as its positional arguments. */
    public static EndpointCommand of(String words, String... arguments) {
        return new EndpointCommand(words, List.of(arguments), List.of(), "");
    }

    /** This command with one more column. */
    public EndpointCommand column(String title, String field) {
        List<Column> more = plus(columns, new Column(title, field));
        return new EndpointCommand(words, arguments, more, template, description, examples, aliases);
    }

    /**
     * This command with one more column that only a terminal gets. If it has no other columns, a pipe gets the template, and so
     * does a row without the first column's field, such as a closing note.
     */
    public EndpointCommand terminalColumn(String title, String field) {
        List<Column> more = plus(columns, new Column(title, field, true));
        return new EndpointCommand(words, arguments, more, template, description, examples, aliases);
    }

    /** This command with a template for each row. */
    public EndpointCommand shownAs(String line) {
        return new EndpointCommand(words, arguments, columns, line, description, examples, aliases);
    }

    /** This command with a description in its help. */
    public EndpointCommand describedAs(String paragraphs) {
        return new EndpointCommand(words, arguments, columns, template, paragraphs, examples, aliases);
    }

    /** This command with one more {@link Example}. */
    public EndpointCommand example(String line, String remark) {
        List<Example> more = plus(examples, new Example(line, remark));
        return new EndpointCommand(words, arguments, columns, template, description, more, aliases);
    }

    /** This command with one more hidden alias, given with all its words. */
    public EndpointCommand alias(String otherWords) {
        List<String> more = plus(aliases, otherWords);
        return new EndpointCommand(words, arguments, columns, template, description, examples, more);
    }

    /** The words, followed by the aliases. */
    public List<String> spellings() {
        List<String> all = new ArrayList<>(aliases);
        all.add(0, words);
        return List.copyOf(all);
    }

    private static <T> List<T> plus(List<T> list, T item) {
        List<T> more = new ArrayList<>(list);
        more.add(item);
        return more;
    }
}
