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
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.common.text.TextFile;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * The usable rules of a site's {@code _redirects} file, and the faults of its other lines. Immutable.
 *
 * @spec https://specs.ipfs.tech/http-gateways/web-redirects-file/ Web _redirects File
 */
public final class RedirectRules {
    /** The name of the file in the site's root. */
    public static final String FILE = "_redirects";

    /** The rules of a site without that file. */
    public static final RedirectRules NONE = new RedirectRules(Dialect.NETLIFY, List.of(), List.of());

    private static final int MAX_BYTES = 64 << 10;

    /** Browsers give up after this many redirects. */
    private static final int MAX_HOPS = 20;

    /** Each hop may try every rule, so only this many rules are checked for loops. */
    private static final int MAX_LOOP_CHECKS = 500;

    private final Dialect dialect;
    private final List<RedirectRule> rules;
    private final List<Fault> faults;

    /** The syntax of a file. */
    public enum Dialect {
        /** For CIDs and foreign names. */
        SPECIFICATION,
        /** For the cluster's names. It adds trailing comments, forced rules, hosts, query parameters and {@code /name*}. */
        NETLIFY
    }

    /**
     * Why a rule does not work.
     *
     * @param line counted from 1; 0 if the whole file is unusable
     * @param reason in printable ASCII
     */
    public record Fault(long line, String reason) {
        /** The file, the line and the reason. */
        public String message() {
            return FILE + ": " + (line == 0 ? "" : "line " + line + ": ") + reason;
        }
    }

    /**
     * What a rule makes of a request.
     *
     * @param target a URL or an absolute path, percent-encoded, with the query that a redirect passes on
     * @param isForced whether the rule also applies if the requested file exists
     */
    public record Match(String target, int status, boolean isForced) {
        /** Whether the client is sent to the target, which is otherwise served in place. */
        public boolean isRedirect() {
            return status / 100 == 3;
        }

        /** Whether the target is a path of the same site. */
        public boolean isLocal() {
            return target.startsWith("/") && !target.startsWith("//");
        }

        /** The decoded and normalized path of a local target. */
        public String path() {
            return IpfsPath.normalize(UrlText.decode(target.split("[?#]", 2)[0]));
        }
    }

    private RedirectRules(Dialect dialect, List<RedirectRule> rules, List<Fault> faults) {
        this.dialect = dialect;
        this.rules = List.copyOf(rules);
        this.faults = List.copyOf(faults);
    }

    /** Reads a file, and fails only if its blocks cannot be read. */
    public static RedirectRules read(UnixFsReader reader, Cid file, Dialect dialect) throws IOException {
        UnixFsStat stat = reader.stat(file);
        if (stat.isDirectory() || stat.type() == UnixFsType.SYMLINK) {
            return unusable(dialect, "it is not a file");
        }
        if (stat.fileBytes() > MAX_BYTES) {
            return unusable(
                    dialect,
                    "redirects file size cannot exceed " + MAX_BYTES + " bytes, and it has " + stat.fileBytes());
        }
        try (InputStream in = reader.open(file)) {
            return parse(new LineReader(new ByteArrayInputStream(in.readNBytes(MAX_BYTES)), MAX_BYTES), dialect);
        }
    }

    private static RedirectRules unusable(Dialect dialect, String reason) {
        return new RedirectRules(dialect, List.of(), List.of(new Fault(0, reason)));
    }

    private static RedirectRules parse(LineReader lines, Dialect dialect) throws IOException {
        List<RedirectRule> rules = new ArrayList<>();
        List<Fault> faults = new ArrayList<>();
        for (LineReader.Line line = lines.nextLine(); line != null; line = lines.nextLine()) {
            if (rules.isEmpty() && line.isBinary()) {
                return unusable(dialect, "it " + TextFile.NOT_UTF_8);
            }
            List<String> words = LineReader.words(line.text());
            if (words.isEmpty() || words.get(0).startsWith("#")) {
                continue;
            }
            if (words.stream().takeWhile(word -> !word.startsWith("#")).anyMatch(TextFile::isMalformed)) {
                faults.add(new Fault(line.number(), "it " + TextFile.NOT_UTF_8));
                continue;
            }
            try {
                rules.add(
                        dialect == Dialect.NETLIFY
                                ? RedirectSyntax.netlify(line.number(), words)
                                : RedirectSyntax.specification(line.number(), words));
            } catch (IllegalArgumentException e) {
                faults.add(new Fault(line.number(), String.valueOf(e.getMessage())));
            }
        }
        return new RedirectRules(dialect, rules, faults);
    }

    /** The lines that {@link #match} ignores, in their order. */
    public List<Fault> faults() {
        return faults;
    }

    /**
     * Applies the first rule that matches; null if none does. Netlify's dialect skips a redirect to the requested URL itself.
     *
     * @throws HttpStatusException 414 if the target is too long
     */
    public @Nullable Match match(SiteUrl url) {
        List<String> names = url.names();
        boolean isNetlify = dialect == Dialect.NETLIFY;
        // Only Netlify's splat keeps a trailing slash.
        SiteUrl matched = isNetlify ? url : new SiteUrl(url.origin(), "/" + String.join("/", names), url.rawQuery());
        for (RedirectRule rule : rules) {
            Match match = rule.apply(matched, names);
            if (match != null && !(isNetlify && match.isRedirect() && url.isAt(match.target()))) {
                return match;
            }
        }
        return null;
    }

    /**
     * Returns the {@link #faults}, the rules with status 200 whose file the site lacks, and the forced redirects that never end, in
     * the order of their lines.
     */
    public List<Fault> check(SiteFiles files, boolean cleanUrls) throws IOException {
        List<Fault> found = new ArrayList<>(faults);
        for (RedirectRule rule : rules) {
            Match target = rule.unexpanded();
            if (rule.status() == 200
                    && rule.hasFixedTarget()
                    && !files.page(IpfsPath.split(target.path()), true, cleanUrls)
                            .isFile()) {
                found.add(new Fault(rule.line(), "the site has no file " + rule.to() + "; correct or remove the rule"));
            }
        }
        rules.stream()
                .filter(RedirectRule::isForced)
                .limit(MAX_LOOP_CHECKS)
                .filter(this::loops)
                .forEach(rule -> found.add(new Fault(
                        rule.line(),
                        "the redirect to " + rule.to() + " never ends; remove the ! or change the target")));
        found.sort(Comparator.comparingLong(Fault::line));
        return List.copyOf(found);
    }

    private boolean loops(RedirectRule rule) {
        Match hop = rule.unexpanded();
        for (int i = 0; i < MAX_HOPS; i++) {
            if (hop == null || !hop.isForced() || !hop.isRedirect() || !hop.isLocal()) {
                return false;
            }
            String[] withQuery = hop.target().split("#", 2)[0].split("\\?", 2);
            try {
                hop = match(new SiteUrl(rule.from().origin(), hop.path(), withQuery.length == 1 ? "" : withQuery[1]));
            } catch (HttpStatusException keepsGrowing) {
                return true;
            }
        }
        return true;
    }
}
