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
package org.pinion.lists;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.lists.Finding.Role;

/** Reads a line of plain text: a reference to content with an optional name, or a line that an IPFS command has printed. Pure. */
final class TextLines {
    private static final String BLANKS = "[\\h]+";
    /** What follows the CID in {@code ipfs pin ls}. */
    private static final Pattern KUBO =
            Pattern.compile("(recursive|direct|indirect)(?:" + BLANKS + "(.*))?", Pattern.DOTALL);
    /** What follows the CID in {@code ipfs-cluster-ctl pin ls}. */
    private static final Pattern CLUSTER = Pattern.compile(
            "\\| (.*) \\| ((?:[A-Z]+-)?PIN)(-DIRECT)? \\| Repl\\. Factor: (-1|[0-9]+)(?:--([0-9]+))? \\|.*",
            Pattern.DOTALL);

    /** What follows the CID in {@code ipfs pin remote ls}. A copy from a terminal has blanks for the tabs. */
    private static final Pattern REMOTE =
            Pattern.compile("(?i:queued|pinning|pinned|failed)(?:(?:\\t|\\h{2,}+)([^\\t]*))?");
    /** A line of {@code ipfs add}, which first erases its progress bar. */
    private static final Pattern ADDED = Pattern.compile("(?:\\e\\[2K)?added\\h++(\\H++)\\h*+(.*)", Pattern.DOTALL);

    private static final Pattern PROGRESS_BAR =
            Pattern.compile("(?:[0-9.]++ \\w{0,2}B / [-=>\\[\\]?%0-9.\\hKMGTiBhms]*+)?(?:\\e\\[2K)?");
    /** An entry of a map from names to CIDs. */
    private static final Pattern NAMED = Pattern.compile("(.{1,1024}?):\\h++(\\H++)");

    private static final Pattern BETWEEN_WORDS = Pattern.compile("[\\h,;]+");

    private TextLines() {}

    /** Whether a stripped line is output of {@code pin ls} or {@code add}, in which separators of CSV are part of the name. */
    static boolean isCommandOutput(String text) {
        Matcher added = ADDED.matcher(text);
        if (added.matches()) {
            return ContentReferences.isReference(added.group(1));
        }
        int end = LineReader.endOfWord(text, 0);
        return readPinLs(LineReader.strip(text.substring(end)), new ListRecord(false))
                && ContentReferences.isReference(text.substring(0, end));
    }

    /** Whether a line is a comment, or the fence of a code block that was copied with the list. */
    static boolean isComment(String line) {
        return line.startsWith("#") || line.startsWith("//") || line.startsWith("```");
    }

    /** Reads a stripped line that is not empty. Its first reference is in the given field, and further ones in the fields 2, 3 and so on. */
    static List<Finding> read(long line, String text, String field) {
        ListRecord record = new ListRecord(false);
        Matcher added = ADDED.matcher(text);
        if (added.matches()) {
            // Content from standard input is named by its CID.
            record.nameIfAbsent(added.group(2).equals(added.group(1)) ? "" : added.group(2));
            return List.of(new Finding(line, List.of(field), ListedReference.of(added.group(1)), record, Role.LISTED));
        }
        int end = LineReader.endOfWord(text, 0);
        boolean endsWithSeparator = text.charAt(end - 1) == ',' || text.charAt(end - 1) == ';';
        ListedReference first = ListedReference.of(text.substring(0, endsWithSeparator ? end - 1 : end));
        String rest = LineReader.strip(text.substring(end));
        List<Finding> own = List.of(new Finding(line, List.of(field), first, record, Role.LISTED));
        if (first.path() != null && (rest.isEmpty() || rest.startsWith("# ") || readPinLs(rest, record))) {
            return own;
        }
        List<ListedReference> all = BETWEEN_WORDS
                .splitAsStream(text)
                .map(ListedReference::find)
                .filter(Objects::nonNull)
                .toList();
        if (all.size() > 1 && !all.stream().allMatch(first::covers)) {
            // Nothing says which of them is meant.
            return IntStream.range(0, all.size())
                    .mapToObj(i -> new Finding(
                            line, List.of(i == 0 ? field : Integer.toString(i + 1)), all.get(i), record, Role.EXTRA))
                    .toList();
        }
        Matcher named = NAMED.matcher(text);
        if (first.path() == null && named.matches()) {
            record.nameIfAbsent(LineReader.strip(named.group(1)));
            return List.of(
                    new Finding(line, List.of(field), ListedReference.of(named.group(2)), record, Role.UNLABELLED));
        }
        record.nameIfAbsent(rest);
        return PROGRESS_BAR.matcher(text).matches() ? List.of() : own;
    }

    /** Reads what follows the CID in a listing of pins; false if it is something else. */
    private static boolean readPinLs(String rest, ListRecord record) {
        Matcher listed = KUBO.matcher(rest);
        if (listed.matches()) {
            put(record, "mode", listed.group(1));
            put(record, "name", listed.group(2));
        } else if (listed.usePattern(REMOTE).matches()) {
            put(record, "name", listed.group(1));
        } else if (listed.usePattern(CLUSTER).matches()) {
            put(record, "name", listed.group(1));
            put(record, "type", listed.group(2).toLowerCase(Locale.ROOT));
            put(record, "mode", listed.group(3) == null ? "recursive" : "direct");
            put(record, "replication", listed.group(4));
            put(record, "replication_max", listed.group(5));
        } else {
            return false;
        }
        return true;
    }

    private static void put(ListRecord record, String key, @Nullable String value) {
        if (value != null) {
            record.put(key, ListField.of(key), value);
        }
    }
}
