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

import java.nio.file.Path;
import java.util.List;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.command.Option;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;

/** A parameter of an endpoint as an argument or an option of its command. */
record CommandParameter(Parameter declared) {
    String name() {
        return declared.name();
    }

    boolean isRepeated() {
        return declared.schema().type().equals("array");
    }

    boolean isConfirmation() {
        return keyword("format").equals("confirmation");
    }

    /** Whether its value is a local file, whose name is sent as the parameter and whose bytes are the body. */
    boolean isUpload() {
        return keyword("format").equals("upload");
    }

    Argument argument() {
        return new Argument(name(), declared.required(), isRepeated(), Source.ofFormat(keyword("format")));
    }

    /** As an option of the command with these words. */
    Option option(String command) {
        boolean flag = !isRepeated() && keyword("type").equals("boolean");
        Option.Kind kind = flag ? Option.Kind.FLAG : isRepeated() ? Option.Kind.TEXTS : Option.Kind.TEXT;
        String otherwise = RowPrinter.line(keyword("default"));
        String note = declared.required() ? " (required)" : flag && otherwise.equals("true") ? " (default: true)" : "";
        String shown = CommonOptions.nameOf(command, name());
        Option option =
                new Option(List.of(shown), kind, flag ? "false" : otherwise, description() + note).such(choices());
        boolean isSpellingOfIpfsCluster = !shown.equals(name()) && name().startsWith("replication");
        return Source.ofFormat(keyword("format"))
                .completing(isSpellingOfIpfsCluster ? option.alsoSpelled(name()) : option);
    }

    String description() {
        List<String> choices = choices();
        return RowPrinter.line(declared.description())
                + (choices.isEmpty() ? "" : " (one of " + String.join(", ", choices) + ")");
    }

    /**
     * The value to send for what the user typed.
     *
     * @throws IllegalArgumentException if it does not have the declared type; ranges are the peer's to check
     */
    String value(String typed, CommandRun call) {
        List<String> choices = choices();
        if (!choices.isEmpty() && !choices.contains(typed)) {
            throw new IllegalArgumentException("\"" + typed + "\" is not one of " + String.join(", ", choices));
        }
        if (keyword("type").equals("integer") && !typed.matches("-?[0-9]+")) {
            throw new IllegalArgumentException("\"" + typed + "\" is not a whole number");
        }
        return switch (keyword("format")) {
            // The endpoint resolves references, but a path variable cannot carry the slashes of a path or a URL.
            case "cid" ->
                declared.location() == Parameter.Location.PATH ? call.cid(typed).toString() : typed;
            case "upload" -> String.valueOf(Path.of(typed).getFileName());
            case "duration" -> {
                GoDuration.parse(typed);
                yield typed;
            }

            default -> typed;
        };
    }

    private List<String> choices() {
        return valueSchema().keywords().get("enum") instanceof List<?> choices
                ? choices.stream()
                        .map(choice -> RowPrinter.line(String.valueOf(choice)))
                        .toList()
                : List.of();
    }

    private String keyword(String name) {
        return String.valueOf(valueSchema().keywords().getOrDefault(name, ""));
    }

    private ApiSchema valueSchema() {
        return declared.schema().keywords().get("items") instanceof ApiSchema items ? items : declared.schema();
    }
}
