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
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.pinion.common.InputFiles;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;

/** Rules in the style of .gitignore. As in Kubo, whose CIDs have to result, they match an entry's name and never its path. For one thread. */
final class IgnoreRules {
    private static final int MAX_LINES = 10_000;

    private static final Map<String, String> POSIX_CLASSES = Map.of(
            "[:digit:]",
            "0-9",
            "[:xdigit:]",
            "0-9a-fA-F",
            "[:lower:]",
            "a-z",
            "[:upper:]",
            "A-Z",
            "[:alpha:]",
            "a-zA-Z",
            "[:alnum:]",
            "0-9a-zA-Z",
            "[:blank:]",
            " \t",
            "[:space:]",
            " \t-\r");

    /** A set of characters, or an escape, that means the same in a glob and in the regular expression that Kubo makes of a rule. */
    private static final Pattern COMMON_SYNTAX = Pattern.compile("\\[\\^?(?:\\w-\\w|\t-\r|[\\w. \t]){1,64}]|\\\\[*#!]");

    private static final Pattern SPECIAL_IN_KUBO = Pattern.compile("[\\[(){}|+^$\\\\]|^[#!]");

    private final List<Rule> rules = new ArrayList<>();
    private final List<String> ineffective = new ArrayList<>();
    private final List<String> unlikeKubo = new ArrayList<>();

    private record Rule(PathMatcher names, boolean ignores) {}

    /** Adds the rules of a text file. */
    void read(Path file) throws IOException {
        try (InputStream in = InputFiles.open(file)) {
            LineReader lines = new LineReader(in, LineReader.MAX_LINE_CHARS);
            for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
                if (line.number() > MAX_LINES) {
                    throw new IllegalArgumentException(file + " has more than " + MAX_LINES + " lines");
                }
                // A rule that cannot match would add the files that it is meant to keep out.
                if (line.isBinary()
                        || (TextFile.isMalformed(line.text()) && !line.text().startsWith("#"))) {
                    throw new IllegalArgumentException(file + ": line " + line.number() + " " + TextFile.NOT_UTF_8);
                }
                add(line.text());
            }
        }
    }

    /** Adds a rule, which overrides the earlier ones; throws {@link IllegalArgumentException} if it is malformed. */
    void add(String line) {
        String rule = line.strip();
        if (rule.isEmpty() || rule.startsWith("#")) {
            return;
        }
        String name = rule.replaceFirst("^!?/?(\\*\\*/)?", "").replaceFirst("/\\*\\*$", "");
        // Kubo applies /** to what is below a name, and a name has nothing below it.
        boolean isBelowTheRoot = rule.matches("!?/\\*\\*");
        if (name.contains("/") || name.contains("?") || isBelowTheRoot) {
            ineffective.add(rule);
        }
        if (isBelowTheRoot) {
            return;
        }
        for (Map.Entry<String, String> posix : POSIX_CLASSES.entrySet()) {
            name = name.replace(posix.getKey(), posix.getValue());
        }
        if (differsInKubo(line, name)) {
            unlikeKubo.add(rule);
        }
        String glob = name.replaceAll("(?<!\\\\)[?{}]", "\\\\$0").replace("[^", "[!");
        try {
            rules.add(new Rule(FileSystems.getDefault().getPathMatcher("glob:" + glob), !rule.startsWith("!")));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("the rule " + rule + " is malformed: " + e.getDescription(), e);
        }
    }

    private static boolean differsInKubo(String line, String name) {
        String rule = line.strip();
        return name.isEmpty()
                || SPECIAL_IN_KUBO
                        .matcher(COMMON_SYNTAX.matcher(name).replaceAll("x"))
                        .find()
                // It lets these stars swallow the slash beside them.
                || (name.contains("**") && rule.contains("/"))
                // It trims only blanks.
                || !rule.equals(line.replaceAll("^ +| +$", ""));
    }

    /** The rules that do not mean what they do to Git. */
    List<String> ineffective() {
        return List.copyOf(ineffective);
    }

    /** The rules by which Kubo may leave out other names, because it passes their special characters to a regular expression. */
    List<String> unlikeKubo() {
        return List.copyOf(unlikeKubo);
    }

    boolean ignores(String name) {
        for (int i = rules.size() - 1; i >= 0; i--) {
            if (rules.get(i).names.matches(Path.of(name))) {
                return rules.get(i).ignores;
            }
        }
        return false;
    }
}
