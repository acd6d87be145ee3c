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

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.pinion.client.ApiException;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;
import org.pinion.common.Confirmation;
import org.pinion.spi.endpoint.Parameter;

/** Runs a {@link ContributedCommand}: builds the request from the command line and prints the response. */
final class EndpointAction implements Command.Action<CommandRun> {
    /** Options of the programs themselves, which a parameter cannot replace. */
    private static final Set<String> RESERVED = Set.of("help", "h", "encoding", "enc");

    private static final List<String> COPY_BOUNDS = List.of("min-copies", "max-copies");

    private static final int MAX_ROW_BYTES = 16 << 20;
    private static final int MAX_UPLOAD_BYTES = 64 << 20;

    private final ContributedCommand declared;
    private final List<CommandParameter> arguments = new ArrayList<>();
    private final List<CommandParameter> options = new ArrayList<>();

    EndpointAction(ContributedCommand declared) {
        this.declared = declared;
        Map<String, CommandParameter> byName = new LinkedHashMap<>();
        declared.parameters().forEach(parameter -> byName.put(parameter.name(), new CommandParameter(parameter)));
        for (String name : declared.form().arguments()) {
            CommandParameter argument = byName.remove(name);
            if (argument != null) {
                arguments.add(argument);
            }
        }
        byName.keySet().removeAll(RESERVED);
        options.addAll(byName.values());
    }

    Command<CommandRun> command() {
        StringBuilder about = new StringBuilder();
        declared.form()
                .description()
                .lines()
                .forEach(line -> about.append(RowPrinter.line(line)).append('\n'));
        arguments.forEach(argument -> about.append(argument.name() + ": " + argument.description() + "\n"));
        about.append("Calls " + declared.method() + " " + declared.path() + ".");
        return new Command<>(
                declared.form().words(),
                arguments.stream().map(CommandParameter::argument).toList(),
                RowPrinter.line(declared.summary()),
                about.toString(),
                declared.form().examples().stream()
                        .map(example ->
                                Command.Example.of(RowPrinter.line(example.line()), RowPrinter.line(example.remark())))
                        .toList(),
                commandOptions(),
                this,
                declared.form().aliases());
    }

    private List<Option> commandOptions() {
        List<Option> all = new ArrayList<>();
        options.forEach(option -> all.add(option.option(declared.form().words())));
        if (addsCopies()) {
            all.add(PinFlags.copies());
        }
        return all;
    }

    /** Whether the endpoint has only the two bounds, so that {@code --copies} has to be sent as both of them. */
    private boolean addsCopies() {
        List<String> names = options.stream().map(this::optionName).toList();
        return names.containsAll(COPY_BOUNDS)
                && Collections.disjoint(names, PinFlags.copies().names());
    }

    private String optionName(CommandParameter option) {
        return CommonOptions.nameOf(declared.form().words(), option.name());
    }

    @Override
    public void run(CommandRun call) {
        Map<CommandParameter, List<String>> values = values(call);
        String target = target(call, values);
        // Flushing before each read shows the rows of a slow stream as they arrive.
        try (JsonRows rows = new JsonRows(
                request(call, target, values), !call.encoding().isJson(), MAX_ROW_BYTES, call.output()::flush)) {
            new RowPrinter(declared.form(), call).print(rows);
        } catch (IOException e) {
            throw JsonRows.unusable(declared.method() + " " + declared.path(), e);
        }
    }

    private InputStream request(CommandRun call, String target, Map<CommandParameter, List<String>> values) {
        return values.entrySet().stream()
                .filter(given -> given.getKey().isUpload())
                .flatMap(given -> given.getValue().stream())
                .findFirst()
                .map(file -> call.client().request(declared.method(), target, read(Path.of(file), call)))
                .orElseGet(() -> request(call, target));
    }

    private static byte[] read(Path file, CommandRun call) {
        String doing = "reading " + file;
        try {
            if (!Files.isRegularFile(file)) {
                throw call.wrong(
                        doing,
                        file
                                + (Files.exists(file)
                                        ? " is not a file"
                                        : ": no such file" + call.surroundings().where()));
            }
            if (Files.size(file) > MAX_UPLOAD_BYTES) {
                throw call.wrong(
                        doing,
                        file + " has " + Files.size(file) + " bytes, and this command sends at most "
                                + (MAX_UPLOAD_BYTES >> 20) + " MiB");
            }
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw call.failed(
                    doing, e instanceof AccessDeniedException ? file + ": permission denied" : e.getMessage());
        }
    }

    private InputStream request(CommandRun call, String target) {
        String ask = Confirmation.PARAMETER.name();
        Optional<Predicate<String>> prompt = call.prompt();
        if (prompt.isPresent() && options.stream().anyMatch(CommandParameter::isConfirmation) && !call.given(ask)) {
            try {
                return call.client()
                        .request(declared.method(), target + (target.contains("?") ? "&" : "?") + ask + "=true");
            } catch (ApiException e) {
                if (e.code() != Confirmation.STATUS) {
                    throw e;
                }
                if (!prompt.get().test(TerminalText.safe(e.getMessage() + "\nContinue? [y/N] "))) {
                    throw call.failed("running " + declared.form().words(), "cancelled; nothing was changed");
                }
            }
        }
        return call.client().request(declared.method(), target);
    }

    private String target(CommandRun call, Map<CommandParameter, List<String>> values) {
        String path = declared.path();
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (Map.Entry<CommandParameter, List<String>> given : values.entrySet()) {
            CommandParameter parameter = given.getKey();
            String name = parameter.name();
            if (given.getValue().isEmpty() && parameter.declared().required()) {
                String missing = options.contains(parameter) ? "--" + name : "<" + name + ">";
                throw call.wrong("parsing arguments", declared.form().words() + " needs " + missing);
            }
            for (String typed : given.getValue()) {
                try {
                    String value = parameter.value(typed, call);
                    if (parameter.declared().location() == Parameter.Location.PATH) {
                        path = fill(path, name, value);
                    } else {
                        query.add(encode(name) + "=" + encode(value));
                    }
                } catch (IllegalArgumentException e) {
                    throw call.wrong("parsing " + name, "invalid " + name + ": " + e.getMessage());
                }
            }
        }
        return path + query;
    }

    /** Only what the user typed is sent, so that the peer applies its own defaults. */
    private Map<CommandParameter, List<String>> values(CommandRun call) {
        Map<CommandParameter, List<String>> values = new LinkedHashMap<>();
        List<String> rest = call.arguments();
        for (CommandParameter argument : arguments) {
            int count = argument.isRepeated() ? rest.size() : Math.min(1, rest.size());
            values.put(argument, rest.subList(0, count));
            rest = rest.subList(count, rest.size());
        }
        if (!rest.isEmpty()) {
            throw call.wrong("parsing arguments", declared.form().words() + " does not take \"" + rest.get(0) + "\"");
        }
        boolean hasCopies = addsCopies() && call.number("copies") != 0;
        for (CommandParameter option : options) {
            String name = hasCopies && COPY_BOUNDS.contains(optionName(option)) ? "copies" : optionName(option);
            List<String> all = call.options(name);
            values.put(option, option.isRepeated() || all.isEmpty() ? all : List.of(call.option(name)));
        }
        return values;
    }

    private static String fill(String path, String variable, String value) {
        String rest = "{" + variable + "...}";
        if (!path.contains(rest)) {
            return path.replace("{" + variable + "}", segment(value));
        }
        StringJoiner segments = new StringJoiner("/");
        for (String part : value.replaceAll("^/|/$", "").split("/", -1)) {
            segments.add(segment(part));
        }
        return path.replace(rest, segments.toString());
    }

    /** A server would redirect an empty or dotted segment to another route, which must not get this request. */
    private static String segment(String text) {
        if (text.isEmpty() || text.equals(".") || text.equals("..")) {
            throw new IllegalArgumentException("\"" + text + "\" cannot be part of a path");
        }
        return encode(text).replace("+", "%20");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
