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
package org.pinion.cli.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.internal.Versions;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * A command line in the reference's form. Exit status: 0 fine, 1 an error (one line on standard error) or wrong usage (help
 * on standard output), 3 help on something that does not exist. {@code --help} and {@code --version} of the program itself
 * are answered here, if it has them.
 */
public final class Program {
    private static final int FAILED = 1;
    private static final int NO_TOPIC = 3;

    private final Surroundings surroundings;
    private final CommandLine commands;

    /**
     * Takes over the options of all commands: they get {@code --help}, and the forms of Go's flag package count.
     *
     * @param commands the program and its commands, which are {@link Callable} where they do something
     */
    public Program(Surroundings surroundings, CommandLine commands) {
        this.surroundings = surroundings;
        this.commands = commands;
        commands.setPosixClusteredShortOptionsAllowed(false);
        commands.setExpandAtFiles(false);
        addHelp(commands);
    }

    /** Runs a program in this process, which ends with the status that it gives. */
    public static void runProcess(ToIntFunction<Surroundings> program) {
        Surroundings surroundings = Surroundings.ofProcess();
        int status = program.applyAsInt(surroundings);
        surroundings.out().flush();
        System.exit(status);
    }

    /** Every command has --help; the program has its own. */
    private static void addHelp(CommandLine command) {
        if (command.getCommandSpec().findOption("--help") == null) {
            command.getCommandSpec()
                    .addOption(CommandLine.Model.OptionSpec.builder("--help", "-h")
                            .description("show help")
                            .usageHelp(true)
                            .type(boolean.class)
                            .build());
        }
        if (command.getSubcommands().isEmpty()
                && command.getCommandSpec().positionalParameters().isEmpty()) {
            // as in the reference, what is too much does no harm
            command.getCommandSpec()
                    .addPositional(CommandLine.Model.PositionalParamSpec.builder()
                            .arity("0..*")
                            .type(List.class)
                            .auxiliaryTypes(String.class)
                            .paramLabel("[arguments...]")
                            .hidden(true)
                            .build());
        }
        command.getSubcommands().values().forEach(Program::addHelp);
    }

    /** Runs one command and returns the exit status of the process. */
    public int run(String... arguments) {
        try {
            return runParsed(commands.parseArgs(new Arguments(commands).normal(arguments)));
        } catch (CommandLine.ParameterException e) {
            return wrongUsage(e);
        } catch (IllegalArgumentException e) {
            surroundings.out().println("Incorrect Usage. " + e.getMessage() + "\n");
            surroundings.out().print(HelpText.of(commands));
            return FAILED;
        } finally {
            surroundings.out().flush();
        }
    }

    /** Runs a command; empty, with nothing done, when the arguments are wrong or ask for help, which needs all commands. */
    public OptionalInt runPlain(String... arguments) {
        ParseResult parsed;
        try {
            parsed = commands.parseArgs(new Arguments(commands).normal(arguments));
        } catch (CommandLine.ParameterException | IllegalArgumentException e) {
            return OptionalInt.empty();
        }
        ParseResult last = last(parsed);
        if (!(last.commandSpec().userObject() instanceof Callable<?>)
                || parsed.hasMatchedOption("--help")
                || parsed.hasMatchedOption("--version")
                || last.hasMatchedOption("--help")) {
            return OptionalInt.empty();
        }
        int status = runParsed(parsed);
        surroundings.out().flush();
        return OptionalInt.of(status);
    }

    private static ParseResult last(ParseResult parsed) {
        ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        return last;
    }

    private int wrongUsage(CommandLine.ParameterException e) {
        CommandLine command = e.getCommandLine();
        PrintStream out = surroundings.out();
        List<String> unmatched = e instanceof UnmatchedArgumentException unknown ? unknown.getUnmatched() : List.of();
        boolean flag = !unmatched.isEmpty() && unmatched.get(0).startsWith("-");
        if (!unmatched.isEmpty() && !flag) {
            return unknownCommand(command, unmatched);
        }
        String reason = flag
                ? "flag provided but not defined: " + unmatched.get(0).replaceFirst("^--", "-")
                : String.valueOf(e.getMessage());
        out.println("Incorrect Usage" + (command.getParent() == null ? ". " : ": ") + reason + "\n");
        out.print(HelpText.of(command));
        return FAILED;
    }

    private int unknownCommand(CommandLine command, List<String> words) {
        if (command.getParent() != null) {
            return noTopic(words.get(0));
        }
        surroundings.out().print(HelpText.of(command));
        return FAILED;
    }

    private int noTopic(String topic) {
        surroundings.err().println("No help topic for '" + topic + "'");
        return NO_TOPIC;
    }

    private int help(List<String> topics) {
        CommandLine command = commands;
        for (String topic : topics) {
            CommandLine found = command.getSubcommands().get(topic);
            if (found == null) {
                return noTopic(topic);
            }
            command = found;
        }
        surroundings.out().print(HelpText.of(command));
        return 0;
    }

    private int runParsed(ParseResult parsed) {
        ParseResult last = last(parsed);
        CommandLine command = last.commandSpec().commandLine();
        PrintStream out = surroundings.out();
        boolean own = parsed.hasMatchedOption("--help");
        if (own || last.hasMatchedOption("--help")) {
            out.print(HelpText.of(own ? commands : command));
            return 0;
        }
        if (parsed.hasMatchedOption("--version")) {
            out.println(commands.getCommandName() + " version " + Versions.FULL);
            return 0;
        }
        if (command.getCommand() instanceof HelpCommand help) {
            return help(help.topics);
        }
        if (command.getCommand() instanceof CompletionCommand completion) {
            out.print(completion.script(commands));
            return 0;
        }
        if (command.getCommand() instanceof Callable<?> task) {
            return call(task);
        }
        out.print(HelpText.of(command));
        return command.equals(commands) ? FAILED : 0;
    }

    private int call(Callable<?> task) {
        try {
            return task.call() instanceof Integer status ? status : 0;
        } catch (CommandFailed | ClusterException e) {
            return error(String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
            return error("opening files: " + e.getFile() + ": no such file or directory");
        } catch (AccessDeniedException e) {
            return error("opening files: " + e.getFile() + ": permission denied");
        } catch (FileAlreadyExistsException e) {
            return error("opening files: " + e.getFile() + ": is a file, must be a folder");
        } catch (IOException e) {
            return error("reading or writing files: " + e.getMessage());
        } catch (Exception e) {
            return error("running the command: " + e);
        }
    }

    private int error(String text) {
        surroundings.out().flush();
        surroundings.err().println("error " + text);
        return FAILED;
    }
}
