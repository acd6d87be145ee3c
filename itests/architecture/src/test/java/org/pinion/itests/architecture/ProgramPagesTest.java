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
package org.pinion.itests.architecture;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.client.catalogue.Topics;
import org.pinion.client.command.Option;
import org.pinion.itests.architecture.CommandListing.ListedOption;
import org.pinion.itests.testkit.GeneratedSection;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands and options of the three programs in the manual, which {@code ./pinion pages} writes. */
@Tag("slow")
class ProgramPagesTest {
    @Test
    void ctlHasEveryCommandUnderItsTask() throws IOException {
        GeneratedSection section = new GeneratedSection("reference/ctl.md", "commands").markdown("## Global options");
        CommandListing listing = new CommandListing(section);
        listing.options(options(Ctl.GLOBAL));
        List<Command<?>> left = new ArrayList<>(Ctl.commands());
        ShippedEndpoints.all()
                .forEach(endpoint ->
                        ContributedCommand.of(endpoint).ifPresent(declared -> left.add(declared.toCommand())));
        for (Topics.Task task : Topics.tasks()) {
            section.markdown("## " + task.title() + " commands");
            for (String word : task.words()) {
                left.stream()
                        .filter(command -> command.group().equals(word))
                        .forEach(command -> list(listing, command));
                left.removeIf(command -> command.group().equals(word));
            }
        }
        if (!left.isEmpty()) {
            section.markdown("## Other commands");
            left.forEach(command -> list(listing, command));
        }
        section.verify();
    }

    @Test
    void theServiceHasEveryCommand() throws Exception {
        GeneratedSection section = new GeneratedSection("reference/service.md", "service");
        CommandListing listing = new CommandListing(section);
        listing.options(options(spec(programClass("service.ServiceCommand"))));
        // The program adds its subcommands at run time, to load only the one that is called.
        Field commands = programClass("service.Main").getDeclaredField("COMMANDS");
        commands.setAccessible(true);
        for (Object command : (List<?>) commands.get(null)) {
            list(listing, "ipfs-cluster-service", "", spec(command));
        }
        section.verify();
    }

    @Test
    void theFollowerHasEveryCommand() throws Exception {
        GeneratedSection section = new GeneratedSection("reference/service.md", "follow");
        CommandListing listing = new CommandListing(section);
        listing.options(options(spec(programClass("follow.FollowCommand"))));
        for (Class<?> command : programClass("follow.ClusterCommand")
                .getAnnotation(CommandLine.Command.class)
                .subcommands()) {
            list(listing, "ipfs-cluster-follow", "CLUSTER ", spec(command));
        }
        section.verify();
    }

    private static void list(CommandListing listing, Command<?> command) {
        String spelled = "ipfs-cluster-ctl " + command.path();
        String aliases =
                command.aliases().isEmpty() ? "" : " Also spelled " + GeneratedSection.code(command.aliases()) + ".";
        String arguments = command.usage().replace("[options]", "");
        listing.command(
                command.path(),
                command.summary() + "." + aliases,
                Stream.of(spelled + arguments, command.examples().get(0).with(spelled))
                        .distinct()
                        .toList(),
                options(command.options()));
    }

    private static void list(CommandListing listing, String program, String prefix, CommandSpec command) {
        if (command.name().equals("help") || command.usageMessage().hidden()) {
            return;
        }
        String path = prefix + command.name();
        if (command.subcommands().isEmpty() || !options(command).isEmpty()) {
            String arguments = command.positionalParameters().stream()
                    .filter(argument -> !argument.hidden())
                    .map(argument -> " " + argument.paramLabel())
                    .collect(Collectors.joining());
            listing.command(
                    path,
                    String.join(" ", command.usageMessage().header()) + ".",
                    List.of(program + " " + path + arguments),
                    options(command));
        }
        command.subcommands().values().stream()
                .distinct()
                .forEach(child -> list(listing, program, path + " ", child.getCommandSpec()));
    }

    private static List<ListedOption> options(List<Option> options) {
        return options.stream()
                .map(option -> new ListedOption(
                        option.dashed(),
                        describe(option.description(), option.dashedHidden()),
                        option.isFlag() ? "" : option.otherwise()))
                .toList();
    }

    private static List<ListedOption> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.longestName().equals("--help"))
                .map(ProgramPagesTest::listed)
                .toList();
    }

    /** The help of these programs shows the first long name and the first letter. */
    private static ListedOption listed(OptionSpec option) {
        List<String> hidden = new ArrayList<>(List.of(option.names()));
        List<String> shown = Stream.concat(
                        hidden.stream().filter(name -> name.length() > 2).limit(1),
                        hidden.stream().filter(name -> name.length() <= 2).limit(1))
                .toList();
        hidden.removeAll(shown);
        return new ListedOption(
                shown,
                describe(String.join(" ", option.description()), hidden),
                Objects.requireNonNullElse(option.defaultValue(), ""));
    }

    private static String describe(String description, List<String> hidden) {
        return description + (hidden.isEmpty() ? "" : "; also spelled " + GeneratedSection.code(hidden));
    }

    private static CommandSpec spec(Object commandClass) {
        return new CommandLine(commandClass).getCommandSpec();
    }

    private static Class<?> programClass(String name) throws ClassNotFoundException {
        return Bundles.classLoader().loadClass("org.pinion.cli." + name);
    }
}
