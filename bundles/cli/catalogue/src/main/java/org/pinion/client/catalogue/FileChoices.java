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
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileTree;
import org.pinion.client.command.Option;
import org.pinion.spi.adder.AddParams;

/** The options of {@code add} that choose files, and the check of these files before anything is sent. */
final class FileChoices {
    private static final int MAX_NAMED_RULES = 10;

    private FileChoices() {}

    static List<Option> options() {
        return List.of(
                Option.texts("leave out the entries whose names match this rule, such as '*.log'", "ignore"),
                Source.FILE.completing(Option.text("", "a file of such rules, one on each line", "ignore-rules-path")),
                Option.flag("follow the symbolic links among the paths", "dereference-args"),
                Option.flag("follow all symbolic links", "dereference-symlinks"),
                Option.flag(
                        "store what can be read of folders that are in use, list the rest, and then exit with 23",
                        "live"),
                Option.text("", "the file name of standard input", "stdin-name"));
    }

    static FileSelection read(CommandRun call, AddParams params, boolean includesHidden) {
        IgnoreRules rules = ignoreRules(call);
        FileSelection.Links named =
                call.flag("dereference-args") ? FileSelection.Links.NAMED : FileSelection.Links.NONE;
        return new FileSelection(
                FileTree.selecting(includesHidden).and(name -> !rules.ignores(name)),
                call.flag("dereference-symlinks") ? FileSelection.Links.ALL : named,
                params.attributes().preserveMode() || params.attributes().preserveMtime(),
                call.surroundings().pipes(),
                call.flag("live"));
    }

    /** As in Kubo, a link that is followed is added under the name of its target. Links without one fail later, with their own name. */
    static String followed(CommandRun call, String path) {
        boolean follows = call.flag("dereference-args") || call.flag("dereference-symlinks");
        try {
            return follows && !FileSource.local(List.of(path)).isEmpty() && Files.isSymbolicLink(Path.of(path))
                    ? Path.of(path).toRealPath().toString()
                    : path;
        } catch (IOException noTarget) {
            return path;
        }
    }

    private static IgnoreRules ignoreRules(CommandRun call) {
        IgnoreRules rules = new IgnoreRules();
        String file = call.option("ignore-rules-path");
        try {
            if (!file.isEmpty()) {
                rules.read(Path.of(file));
            }
            call.options("ignore").forEach(rules::add);
        } catch (IOException e) {
            throw call.unusable(
                    "ignore-rules-path",
                    file
                            + (e instanceof NoSuchFileException ? " does not exist" : " cannot be read")
                            + call.surroundings().where());
        } catch (IllegalArgumentException e) {
            throw call.wrong("", String.valueOf(e.getMessage()));
        }
        if (!rules.ineffective().isEmpty()) {
            call.note(
                    "warning: as in ipfs add, rules match only names, and ? is no wildcard, so these leave nothing out: "
                            + rules.ineffective().stream()
                                    .limit(MAX_NAMED_RULES)
                                    .collect(Collectors.joining(", ")) + ". Write build instead of build/");
        }
        if (!rules.unlikeKubo().isEmpty()) {
            call.note("warning: ipfs add reads these rules as regular expressions, and leaves out other files: "
                    + rules.unlikeKubo().stream().limit(MAX_NAMED_RULES).collect(Collectors.joining(", "))
                    + ". Here only * and [] are special, and [!a] is any character but a");
        }
        return rules;
    }

    /** Fails if an entry cannot be added, says what is left out, and returns the bytes of all files. */
    static long survey(CommandRun call, List<Path> paths, FileSelection selection, boolean includesHidden) {
        FolderSurvey survey = FolderSurvey.of(paths, selection);
        survey.requireAddable(call, "; --ignore NAME leaves an entry out, and --live every one that cannot be read");
        if (!survey.leftOut().isEmpty()) {
            call.note("left out: " + survey.leftOut()
                    + (includesHidden ? "" : "; --hidden adds the names that begin with a dot"));
        }
        if (!survey.links().isEmpty()) {
            call.note("stored as a link, without the content of its target: " + survey.links()
                    + "; --dereference-symlinks follows links");
        }
        return survey.bytes();
    }
}
