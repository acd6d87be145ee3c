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
package org.pinion.json.model.commands;

import java.util.List;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** An item of {@code GET /commands}: the command of an endpoint. */
public record CommandDescription(
        String words,
        String summary,
        String method,
        String path,
        @DocumentField(choices = {"json", "lines", "none"}) String response,
        List<String> arguments,
        List<CommandParameter> parameters,
        List<CommandColumn> columns,
        List<CommandColumn> terminalColumns,
        String template,
        String description,
        List<CommandExample> examples,
        List<String> aliases)
        implements Document {
    /** An argument or an option. */
    public record CommandParameter(
            String name,
            @DocumentField(choices = {"path", "query"}) String in,
            String type,
            String format,
            boolean repeated,
            boolean required,
            @DocumentField(name = "default") String defaultValue,
            List<String> choices,
            String description) {}

    /** A column of the table that the command prints. */
    public record CommandColumn(String title, String field) {}

    /** A command line, in which braces stand for the command, and what it does. */
    public record CommandExample(String line, String remark) {}
}
