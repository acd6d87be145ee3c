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
package org.pinion.common.site;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;

/**
 * The file {@code _headers} of a site, in Netlify's syntax: a path, followed by the headers of the responses for it. Immutable.
 */
public final class HeaderRules {
    /** The file's name in the root of a site. */
    public static final String FILE = "_headers";

    private static final int MAX_BYTES = 64 << 10;

    /** Leaves room for the gateway's own headers within the 8 KiB that servers and proxies commonly allow. */
    private static final int MAX_RESPONSE_CHARS = 6000;

    private static final Pattern HEADER = Pattern.compile("([\\w!$%&'*+.^`|~-]+)\\s*:([\\t -~]*)");
    private static final Pattern PATH_TOKEN = Pattern.compile("\\*+|(?<=/):\\w+|[^*][^*:]*");

    /** These frame the response, instruct a proxy, or reach the other sites of the domain. */
    private static final Pattern RESERVED = Pattern.compile(
            "(?i)accept-ranges|age|allow|alt-svc|clear-site-data|connection|content-(encoding|length|range)|date|etag|keep-alive"
                    + "|location|proxy-.*|server|set-cookie|te|trailer|transfer-encoding|upgrade|x-accel-.*|x-ipfs-.*|x-sendfile");

    private final List<Rule> rules;
    private final List<String> faults;

    private record Rule(List<String> path, List<Map.Entry<String, String>> headers) {}

    private HeaderRules(List<Rule> rules, List<String> faults) {
        this.rules = List.copyOf(rules);
        this.faults = List.copyOf(faults);
    }

    /** Reads a file of up to 64 KiB. It fails only if the stream does; bad lines become {@link #faults}. */
    public static HeaderRules read(InputStream file) throws IOException {
        byte[] bytes = file.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            return new HeaderRules(
                    List.of(), List.of(FILE + ": it has more than " + MAX_BYTES + " bytes; use wildcards"));
        }
        List<Rule> rules = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        LineReader lines = new LineReader(new ByteArrayInputStream(bytes), MAX_BYTES);
        for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
            String fault = add(LineReader.strip(line.text()), rules);
            if (!fault.isEmpty()) {
                faults.add(FILE + ": line " + line.number() + ": " + fault);
            }
        }
        return new HeaderRules(rules, faults);
    }

    /** Returns why the line cannot be used, or the empty string. */
    private static String add(String line, List<Rule> rules) {
        if (line.isEmpty() || line.startsWith("#")) {
            return "";
        }
        if (line.startsWith("/") || line.matches("https?://.*")) {
            rules.add(new Rule(
                    PATH_TOKEN
                            .matcher(UrlText.fold(UrlText.decode(line)).replaceAll("/{2,}", "/"))
                            .results()
                            .map(MatchResult::group)
                            .toList(),
                    new ArrayList<>()));
            if (TextFile.isMalformed(line)) {
                return "it " + TextFile.NOT_UTF_8;
            }
            return line.startsWith("/") ? "" : "a rule cannot name a host; begin it with /";
        }
        Matcher header = HEADER.matcher(line);
        if (!header.matches() || rules.isEmpty()) {
            return "expected a path such as /*, or below one an ASCII header such as X-Frame-Options: DENY";
        }
        if (header.group(1).equalsIgnoreCase("Basic-Auth")) {
            return "Basic-Auth protects nothing here, and its password would be published; remove it";
        }
        List<Map.Entry<String, String>> headers = rules.get(rules.size() - 1).headers;
        if (!RESERVED.matcher(header.group(1)).matches()) {
            headers.add(Map.entry(header.group(1), header.group(2).strip()));
        }
        return headers.stream().mapToInt(HeaderRules::length).sum() > MAX_RESPONSE_CHARS
                ? "the headers of one path have more than " + MAX_RESPONSE_CHARS + " characters"
                : "";
    }

    private static int length(Map.Entry<String, String> header) {
        return header.getKey().length() + header.getValue().length() + ": \r\n".length();
    }

    /** The messages about lines that have no effect. */
    public List<String> faults() {
        return faults;
    }

    /**
     * The headers for a decoded path, whose keys ignore case. So does the path, as on Netlify. Values of one rule are joined, and replace those of earlier rules. Headers
     * beyond 6,000 characters are left out.
     */
    public Map<String, String> of(String requested) {
        String path = UrlText.fold(requested);
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        String otherSpelling = path.endsWith("/") ? path.substring(0, path.length() - 1) : path + "/";
        for (Rule rule : rules) {
            if (matches(rule.path, path) || matches(rule.path, otherSpelling)) {
                rule.headers.forEach(header -> all.remove(header.getKey()));
                rule.headers.forEach(
                        header -> all.merge(header.getKey(), header.getValue(), (first, next) -> first + ", " + next));
            }
        }
        AtomicInteger chars = new AtomicInteger();
        all.entrySet().removeIf(header -> chars.addAndGet(length(header)) > MAX_RESPONSE_CHARS);
        return all;
    }

    /** Tracks all positions at once, because a regular expression with several wildcards would backtrack without a bound. */
    private static boolean matches(List<String> pattern, String path) {
        BitSet reached = new BitSet();
        reached.set(0);
        for (int i = 0; i < pattern.size(); i++) {
            String token = pattern.get(i);
            BitSet next = new BitSet();
            if (token.startsWith("*")) {
                // Between two slashes it also stands for no segment at all.
                boolean isSegment = i > 0
                        && i + 1 < pattern.size()
                        && pattern.get(i - 1).endsWith("/")
                        && pattern.get(i + 1).startsWith("/");
                next.set(reached.nextSetBit(0) - (isSegment ? 1 : 0), path.length() + 1);
            } else {
                reached.stream().forEach(from -> advance(token, path, from, next));
            }
            if (next.isEmpty()) {
                return false;
            }
            reached = next;
        }
        return reached.get(path.length());
    }

    private static void advance(String token, String path, int from, BitSet ends) {
        if (token.startsWith(":") && path.startsWith("/", from - 1)) {
            int slash = path.indexOf('/', from);
            ends.set(from + 1, (slash < 0 ? path.length() : slash) + 1);
        } else if (path.startsWith(token, from)) {
            ends.set(from + token.length());
        }
    }
}
