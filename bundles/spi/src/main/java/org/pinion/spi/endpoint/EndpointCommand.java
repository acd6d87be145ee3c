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

/**
 * The command of {@code ipfs-cluster-ctl} and of the shell that calls an endpoint. Its help comes from the endpoint's summary and
 * parameters. The response is shown as a table if there are columns, else by the template if there is one, else field by field.
 * Each line of a stream and each item of an array is one row. A field is named by its keys, joined with dots.
 *
 * @param words one or two lower-case words, such as {@code greeting show}
 * @param arguments the parameters that are positional arguments, in order; all other parameters are flags
 * @param columns the columns of the table
 * @param template one line with fields in braces, such as <code>{name} has {count} pins</code>; may be empty
 */
public record EndpointCommand(String words, List<String> arguments, List<Column> columns, String template) {
    /**
     * A column of a table.
     *
     * @param title its heading
     * @param field the field that it shows
     */
    public record Column(String title, String field) {}

    /** Checks the words and copies the lists. */
    public EndpointCommand {
        if (!words.matches("[a-z][a-z0-9-]*( [a-z][a-z0-9-]*)?")) {
            throw new IllegalArgumentException("a command must be one or two lower-case words: \"" + words + "\"");
        }
        arguments = List.copyOf(arguments);
        columns = List.copyOf(columns);
    }

    /** A command with the given parameters as its positional arguments. */
    public static EndpointCommand of(String words, String... arguments) {
        return new EndpointCommand(words, List.of(arguments), List.of(), "");
    }

    /** This command with one more column. */
    public EndpointCommand column(String title, String field) {
        List<Column> more = new ArrayList<>(columns);
        more.add(new Column(title, field));
        return new EndpointCommand(words, arguments, more, template);
    }

    /** This command with a template for each row. */
    public EndpointCommand shownAs(String line) {
        return new EndpointCommand(words, arguments, columns, line);
    }
}
