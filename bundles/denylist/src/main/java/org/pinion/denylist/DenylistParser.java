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
package org.pinion.denylist;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads a denylist file. A broken line is reported and skipped. For one thread.
 *
 * @spec https://specs.ipfs.tech/compact-denylist-format/ "File syntax"
 */
final class DenylistParser {
    private static final int MAX_HEADER_CHARS = 1 << 20;
    private static final int MAX_LINE_CHARS = 2 << 20;
    private static final int MAX_FAULTS = 10;
    private static final Pattern MARKUP = Pattern.compile("<[!?a-zA-Z]");

    private final Path file;
    private final RuleTable rules = new RuleTable();
    private final List<String> faults = new ArrayList<>();
    private int faultCount;
    /** Single lines of a web page or a binary file can look like rules. */
    private boolean isOtherFormat;

    private DenylistParser(Path file) {
        this.file = file;
    }

    /**
     * Reads a file.
     *
     * @param earlier gives the rules that are kept if the file cannot be read, has an invalid header or is no denylist
     */
    static RuleList read(Path file, Supplier<RuleTable> earlier) {
        DenylistParser parser = new DenylistParser(file);
        try {
            parser.readRules(parser.readHeader());
            return parser.result(earlier);
        } catch (IOException e) {
            String reason = e instanceof AccessDeniedException ? "permission denied" : e.toString();
            return RuleList.unreadable(file.toString(), earlier.get(), file + " cannot be read: " + reason);
        } catch (IllegalArgumentException e) {
            return RuleList.unreadable(file.toString(), earlier.get(), String.valueOf(e.getMessage()));
        }
    }

    private RuleList result(Supplier<RuleTable> earlier) {
        if (faultCount > 0 && (rules.size() == 0 || isOtherFormat)) {
            RuleTable kept = earlier.get();
            if (kept.size() > 0) {
                return RuleList.unreadable(file.toString(), kept, faults.get(0) + "; the file is not a denylist");
            }
        }
        return new RuleList(file.toString(), rules, faults, faultCount, false);
    }

    /** Checks the header, and returns its number of lines; 0 if there is none. */
    private long readHeader() throws IOException {
        StringBuilder header = new StringBuilder();
        try (InputStream in = Files.newInputStream(file)) {
            LineReader lines = new LineReader(in, MAX_LINE_CHARS);
            for (LineReader.Line line = lines.nextLine();
                    line != null && header.length() < MAX_HEADER_CHARS;
                    line = lines.nextLine()) {
                // YAML documents often begin with the separator too.
                if (line.text().startsWith("---")
                        && LineReader.strip(line.text()).equals("---")
                        && line.number() > 1) {
                    checkHeader(header.toString());
                    return line.number();
                }
                // The YAML parser would refuse the header for a description in another encoding.
                header.append(
                                TextFile.isMalformed(line.text())
                                        ? line.text().replaceAll("\\P{ASCII}", "?")
                                        : line.text())
                        .append('\n');
            }
        }
        return header.indexOf("---") == 0 ? 1 : 0;
    }

    private void checkHeader(String text) {
        Object header;
        try {
            header = new Load(LoadSettings.builder().build()).loadFromString(text);
        } catch (YamlEngineException e) {
            int line = 1;
            String reason = e.getMessage();
            if (e instanceof MarkedYamlEngineException marked) {
                line += marked.getProblemMark().map(mark -> mark.getLine()).orElse(0);
                reason = marked.getProblem();
            }
            throw new IllegalArgumentException(file + ":" + line + ": the header is not valid YAML: " + reason, e);
        }
        if (header != null && !(header instanceof Map)) {
            throw new IllegalArgumentException(
                    file + ":1: the lines above --- must be a YAML header; move rules below it, or remove it");
        }
        Object version = header instanceof Map<?, ?> fields ? fields.get("version") : null;
        if (version != null && !version.toString().equals("1")) {
            throw new IllegalArgumentException(
                    file + ":1: the header has version " + version + ", and only 1 is supported");
        }
    }

    private void readRules(long headerLines) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            LineReader lines = new LineReader(in, MAX_LINE_CHARS);
            for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
                String text = LineReader.strip(line.text());
                int number = (int) Math.min(line.number(), Integer.MAX_VALUE);
                if (number > headerLines && rules.size() == 0 && line.isBinary()) {
                    isOtherFormat = true;
                    fault(number, "the line " + TextFile.NOT_UTF_8);
                }
                if (number <= headerLines || text.isEmpty() || text.startsWith("#")) {
                    continue;
                }
                if (rules.size() == RuleTable.MAX_RULES) {
                    fault(number, "a file can have " + RuleTable.MAX_RULES + " rules; the rest is ignored");
                    return;
                }
                isOtherFormat |= rules.size() == 0 && MARKUP.matcher(text).lookingAt();
                if (line.isTooLong()) {
                    fault(number, "the line is longer than 2 MiB");
                } else {
                    readRule(text, number);
                }
            }
        }
    }

    private void readRule(String text, int line) {
        List<String> words = LineReader.words(text);
        if (TextFile.isMalformed(words.get(0))) {
            fault(line, "the line " + TextFile.NOT_UTF_8);
            return;
        }
        boolean endsWell = words.size() == 1 || words.get(1).chars().anyMatch(c -> c == ':' || c == '=' || c == '#');
        try {
            DenyRule rule = DenyRule.parse(words.get(0));
            // A no-break space can also belong to a file's name, as it does in the screenshots of macOS.
            String unbroken = rule.path().isEmpty()
                    ? words.get(0)
                    : text.replace('\t', ' ').split(" ", 2)[0];
            boolean continues = !unbroken.equals(words.get(0));
            if (endsWell || !continues) {
                rules.add(rule, line);
            }
            if (continues) {
                rules.add(DenyRule.parse(unbroken), line);
            } else if (!endsWell) {
                fault(line, "the rule ends at the first space; write a space in a path as %20, and a comment after #");
            }
        } catch (IllegalArgumentException e) {
            // The line is not quoted, because problems are shown to users who may not read the list.
            fault(line, String.valueOf(e.getMessage()));
        }
    }

    private void fault(int line, String reason) {
        if (faultCount++ < MAX_FAULTS) {
            faults.add(file + ":" + line + ": " + reason);
        }
    }
}
