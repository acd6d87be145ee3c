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
package org.pinion.api.kuborpc;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.Utf8Order;

/** The text form of the commands that describe files; see {@link TextEncoding}. Times are in UTC. */
final class FileTextEncoders {
    private static final int DIRECTORY = 1;
    /** Streamed rows cannot be aligned with each other, so Kubo gives their columns this width. */
    private static final int STREAMED_WIDTH = 10;

    private static final String UNSET = "not set";
    private static final String STAT_FORMAT =
            "<hash>\nSize: <size>\nCumulativeSize: <cumulsize>\nChildBlocks: <childs>\n"
                    + "Type: <type>\nMode: <mode> (<mode-octal>)\nMtime: <mtime>";
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\\\\\p{Cc}]");

    private FileTextEncoders() {}

    static String listing(KuboCall call, ResultView result) {
        boolean stream = call.flag("stream", false);
        List<ResultView> directories = result.list("Objects");
        List<String> sections = new ArrayList<>();
        for (ResultView directory : directories) {
            List<List<String>> table = new ArrayList<>();
            if (!stream && call.flag("headers", false)) {
                table.add(chosen(call, List.of("Mode", "Hash", "Size", "ModTime", "Name")));
            }
            directory.list("Links").forEach(link -> table.add(chosen(call, cells(call, link))));
            sections.add((directories.size() > 1 ? directory.text("Hash") + ":\n" : "")
                    + TextEncoding.aligned(table, stream ? STREAMED_WIDTH : 0));
        }
        return String.join("\n", sections);
    }

    private static List<String> cells(KuboCall call, ResultView link) {
        boolean directory = link.number("Type") == DIRECTORY;
        return List.of(
                link.number("Mode") == 0 ? "-" : permissions(link.number("Mode")),
                link.text("Hash"),
                directory ? "-" : link.text("Size"),
                listedTime(
                        link.text("ModTime"),
                        Instant.ofEpochSecond(call.deadline().epochSeconds())),
                escaped(link.text("Name")) + (directory ? "/" : ""));
    }

    /** Keeps those of the five columns that the options ask for. */
    private static List<String> chosen(KuboCall call, List<String> cells) {
        boolean detailed = call.flag("long", false);
        List<Boolean> shown = List.of(detailed, true, call.flag("size", true), detailed, true);
        List<String> chosen = new ArrayList<>();
        for (int column = 0; column < cells.size(); column++) {
            if (shown.get(column)) {
                chosen.add(cells.get(column));
            }
        }
        return chosen;
    }

    /** Keeps a name from sending control sequences to a terminal. */
    private static String escaped(String name) {
        return UNPRINTABLE.matcher(name).replaceAll(found -> {
            char c = found.group().charAt(0);
            int named = "\\\007\b\f\n\r\t\013".indexOf(c);
            return Matcher.quoteReplacement(
                    named >= 0
                            ? "\\" + "\\abfnrtv".charAt(named)
                            : String.format(Locale.ROOT, c < 0x80 ? "\\x%02x" : "\\u%04x", (int) c));
        });
    }

    /** A {@link GoMode} as {@code ls -l} shows it. */
    private static String permissions(long mode) {
        StringBuilder text = new StringBuilder((mode & (1L << 31)) != 0 ? "d" : (mode & (1L << 27)) != 0 ? "l" : "-");
        for (int bit = 0; bit < 9; bit++) {
            text.append((mode & (0400 >> bit)) != 0 ? "rwx".charAt(bit % 3) : '-');
        }
        int[] specialBits = {23, 22, 20};
        for (int i = 0; i < specialBits.length; i++) {
            int at = 3 * i + 3;
            if ((mode & (1L << specialBits[i])) != 0) {
                text.setCharAt(at, (text.charAt(at) == 'x' ? "sst" : "SST").charAt(i));
            }
        }
        return text.toString();
    }

    private static String listedTime(String text, Instant now) {
        if (text.equals(GoMode.time(null))) {
            return "-";
        }
        Instant time = Instant.parse(text);
        boolean recent =
                time.isAfter(now.atOffset(ZoneOffset.UTC).minusMonths(6).toInstant())
                        && time.isBefore(now.plus(Duration.ofDays(1)));
        return format(recent ? "MMM dd HH:mm" : "MMM dd  yyyy", time);
    }

    private static String format(String pattern, Instant time) {
        return DateTimeFormatter.ofPattern(pattern, Locale.US)
                .withZone(ZoneOffset.UTC)
                .format(time);
    }

    static String entries(KuboCall call, ResultView result) {
        boolean detailed = call.flag("long", false);
        return result.list("Entries").stream()
                .sorted(Comparator.comparing(entry -> entry.text("Name"), Utf8Order.INSTANCE))
                .map(entry -> entry.text("Name")
                        + (detailed
                                ? (entry.number("Type") == DIRECTORY ? "/\t" : "\t") + entry.text("Hash") + "\t"
                                        + entry.number("Size")
                                : "")
                        + "\n")
                .collect(Collectors.joining());
    }

    static String stat(KuboCall call, ResultView result) {
        String format = call.flag("hash", false)
                ? "<hash>"
                : call.flag("size", false) ? "<cumulsize>" : call.option("format", STAT_FORMAT);
        long mode = result.has("Mode") ? Long.parseLong(result.text("Mode"), 8) : 0;
        long seconds = result.number("Mtime");
        return format.replace("<hash>", result.text("Hash"))
                        .replace("<size>", result.text("Size"))
                        .replace("<cumulsize>", result.text("CumulativeSize"))
                        .replace("<childs>", result.text("Blocks"))
                        .replace("<type>", result.text("Type"))
                        .replace("<mode>", mode == 0 ? UNSET : permissions(mode))
                        .replace("<mode-octal>", mode == 0 ? UNSET : "0" + Long.toOctalString(mode & 0777))
                        .replace(
                                "<mtime>",
                                seconds > 0
                                        ? format("d MMM yyyy, HH:mm:ss 'UTC'", Instant.ofEpochSecond(seconds))
                                        : UNSET)
                        .replace("<mtime-secs>", seconds > 0 ? Long.toString(seconds) : UNSET)
                        .replace("<mtime-nsecs>", seconds > 0 ? Long.toString(result.number("MtimeNsecs")) : UNSET)
                + "\n";
    }
}
