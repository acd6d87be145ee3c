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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.lists.Finding.Role;

/** Reads a line of plain text: a reference to content with an optional name, or a line that an IPFS command has printed. Pure. */
final class TextLines {
    /** The statuses of the Pinning Service API. */
    static final Pattern REMOTE_STATUS = Pattern.compile("(?i:queued|pinning|pinned|failed)");

    private static final String BLANKS = "[\\h]+";
    /** What follows the CID in {@code ipfs pin ls}. */
    private static final Pattern KUBO =
            Pattern.compile("(recursive|direct|indirect)(?:" + BLANKS + "(.*))?", Pattern.DOTALL);
    /** What follows the CID in {@code ipfs-cluster-ctl pin ls}. */
    private static final Pattern CLUSTER = Pattern.compile(
            "\\| (.*) \\| ((?:[A-Z]+-)?PIN)(-DIRECT)? \\| Repl\\. Factor: (-1|[0-9]+)(?:--([0-9]+))? \\|.*",
            Pattern.DOTALL);

    /** What follows the CID in {@code ipfs pin remote ls}. A copy from a terminal has blanks for the tabs. */
    private static final Pattern REMOTE = Pattern.compile(REMOTE_STATUS.pattern() + "(?:(?:\\t|\\h{2,}+)([^\\t]*))?");
    /** A line of {@code ipfs add}, which first erases its progress bar. */
    private static final Pattern ADDED = Pattern.compile("(?:\\e\\[2K)?added\\h++(\\H++)\\h*+(.*)", Pattern.DOTALL);

    private static final Pattern PROGRESS_BAR =
            Pattern.compile("(?:[0-9.]++ \\w{0,2}B / [-=>\\[\\]?%0-9.\\hKMGTiBhms]*+)?(?:\\e\\[2K)?");
    /** An entry of a map from names to CIDs. */
    private static final Pattern NAMED = Pattern.compile("(.{1,1024}?)(?::\\h|[-=]>|=)\\h*+(\\H++)");

    private TextLines() {}

    /** Whether a stripped line is output of {@code pin ls} or {@code add}, in which separators of CSV are part of the name. */
    static boolean isCommandOutput(String text) {
        Matcher added = ADDED.matcher(text);
        if (added.matches()) {
            return ContentReferences.isReference(added.group(1));
        }
        return readPinLs(LineReader.strip(text.substring(LineReader.endOfWord(text))), new ListRecord())
                && beginsWithReference(text);
    }

    /** Whether a line is a comment, or the fence of a code block that was copied with the list. */
    static boolean isComment(String line) {
        return line.startsWith("#") || line.startsWith("//") || line.startsWith("```");
    }

    /** Whether a stripped line begins with a reference to content. */
    static boolean beginsWithReference(String text) {
        return ContentReferences.isReference(text.substring(0, LineReader.endOfWord(text)));
    }

    /** Reads a stripped line that is not empty. Its first reference is in the given field, and further ones in the fields 2, 3 and so on. */
    static List<Finding> read(long line, String text, String field) {
        int end = LineReader.endOfWord(text);
        boolean endsWithSeparator = text.charAt(end - 1) == ',' || text.charAt(end - 1) == ';';
        Matcher added = ADDED.matcher(text);
        boolean isAdded = added.matches();
        ListedReference first =
                ListedReference.of(isAdded ? added.group(1) : text.substring(0, endsWithSeparator ? end - 1 : end));
        String rest = isAdded ? added.group(2) : LineReader.strip(text.substring(end));
        Finding own = new Finding(line, List.of(field), first, new ListRecord(), Role.LISTED);
        if (first.path() == null) {
            return withoutLeadingReference(own, text);
        }
        if (isAdded) {
            // Content from standard input is named by its CID.
            own.record().nameIfAbsent(rest.equals(first.text()) ? "" : rest);
            return List.of(own);
        }
        boolean isBare = rest.isEmpty() || rest.startsWith("# ");
        if (isBare ? first.text().indexOf('/') < 0 : readPinLs(rest, own.record())) {
            return List.of(own);
        }
        List<ListedReference> all = ListedReference.findAll(isBare ? first.text() : text);
        if (all.size() > 1 && !all.stream().allMatch(first::covers)) {
            return extras(own, all);
        }
        own.record().nameIfAbsent(isBare ? "" : rest);
        return List.of(own);
    }

    private static List<Finding> withoutLeadingReference(Finding bad, String text) {
        List<ListedReference> all = ListedReference.findAll(text);
        if (all.isEmpty()) {
            return PROGRESS_BAR.matcher(text).matches() ? List.of() : List.of(bad);
        }
        Matcher named = NAMED.matcher(text);
        if (all.size() == 1 && named.matches() && ContentReferences.isReference(named.group(2))) {
            bad.record().nameIfAbsent(LineReader.strip(named.group(1)));
            return List.of(new Finding(
                    bad.line(), bad.field(), ListedReference.of(named.group(2)), bad.record(), Role.GUESSED));
        }
        return extras(bad, all);
    }

    /** Nothing says which of the references is meant. */
    private static List<Finding> extras(Finding first, List<ListedReference> all) {
        return IntStream.range(0, all.size())
                .mapToObj(i -> new Finding(
                        first.line(),
                        i == 0 ? first.field() : List.of(Integer.toString(i + 1)),
                        all.get(i),
                        first.record(),
                        Role.EXTRA))
                .toList();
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
