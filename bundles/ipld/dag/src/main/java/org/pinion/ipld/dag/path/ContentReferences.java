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
package org.pinion.ipld.dag.path;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the ways in which people write a CID: bare, as an IPFS path, as an {@code ipfs://} URL or as a gateway URL. Pure. */
public final class ContentReferences {
    private static final int MAX_QUOTED_CHARS = 100;
    /** What spreadsheets, chats and word processors put around a value. */
    private static final String WRAPPERS = "\"'`<>=\u2018\u2019\u201c\u201d\u00a0\u202f\u200b\u200e\u200f\ufeff";

    private static final Pattern NATIVE_URL = Pattern.compile("(?i)(ip[fn]s)://(?:ipfs/)?([^?#]*).*");
    private static final Pattern SUBDOMAIN_URL =
            Pattern.compile("(?i)(?:https?://)?([\\w-]+)\\.(ip[fn]s)\\.[\\w.:-]+(/[^?#]*)?(?:[?#].*)?");
    private static final Pattern PREFIXED = Pattern.compile("/ip(?:fs|ns|ld)/|(?i:ip[fn]s)://");
    private static final Pattern WEB_URL = Pattern.compile("(?i)https?://");
    private static final Pattern NESTED_ROOT = Pattern.compile("/ip[fn]s/\\w{32,}");
    private static final Pattern PATH_URL =
            Pattern.compile("(?i)(?:https?://|dweb:|[\\w.:-]+(?=/))[^?#\\s]*?/(ip[fn]s)/([^?#]*).*");
    private static final Pattern CID_LIKE = Pattern.compile("(?:Qm|baf|BAF)\\w{5,}|\\w{32,}");

    private ContentReferences() {}

    /**
     * The content that a text names.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static IpfsPath parse(String written) {
        String text = unwrap(written);
        boolean isBare = text.indexOf('/') < 0 && text.indexOf('.') < 0;
        try {
            return IpfsPath.parse(isBare ? text : path(text));
        } catch (IllegalArgumentException e) {
            if (isBare
                    && text.length() <= MAX_QUOTED_CHARS
                    && e.getCause() instanceof IllegalArgumentException reason) {
                throw reason;
            }
            throw new IllegalArgumentException("not a CID, an IPFS path or a gateway URL: " + quote(text), e);
        }
    }

    /**
     * Reads an argument that may also be the name of a pin. Unlike {@link #parse}, it strips nothing, because a file's name may end
     * in a blank or a quote, and a URL needs its scheme.
     *
     * @return empty if the text may be a name
     * @throws IllegalArgumentException if it begins like {@code /ipfs/} or {@code ipfs://} and is malformed
     */
    public static Optional<IpfsPath> parseExplicit(String text) {
        boolean isPrefixed = PREFIXED.matcher(text).lookingAt();
        try {
            return Optional.of(
                    IpfsPath.parse(isPrefixed || WEB_URL.matcher(text).lookingAt() ? path(text) : text));
        } catch (IllegalArgumentException e) {
            if (isPrefixed) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Whether the whole text is one reference. */
    public static boolean isReference(String text) {
        try {
            parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether a text contains something that resembles a CID, valid or not. Cheap, because it throws no exception. */
    public static boolean resemblesCid(String text) {
        return CID_LIKE.matcher(text).find();
    }

    /** A value in double quotes for a message, shortened. */
    public static String quote(String text) {
        return '"' + (text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text) + '"';
    }

    private static String path(String text) {
        Matcher url = SUBDOMAIN_URL.matcher(text);
        if (url.matches()) {
            String root = subdomainRoot(url.group(2), url.group(1));
            String rest = Objects.requireNonNullElse(url.group(3), "");
            // Some gateways repeat the root in the path.
            if (!root.isEmpty() && !NESTED_ROOT.matcher(rest).lookingAt()) {
                return root + percentDecoded(rest);
            }
        }
        if (url.usePattern(NATIVE_URL).matches()
                || (url.usePattern(PATH_URL).matches() && !isCid(text.substring(0, text.indexOf('/'))))) {
            return "/" + url.group(1).toLowerCase(Locale.ROOT) + "/" + percentDecoded(url.group(2));
        }
        return text;
    }

    /** The path that the first label of a subdomain gateway's host stands for; empty for an ordinary host such as {@code docs.ipfs.tech}. */
    private static String subdomainRoot(String namespace, String label) {
        if (isCid(label)) {
            return "/" + namespace.toLowerCase(Locale.ROOT) + "/" + label;
        }
        // In the label of a DNSLink domain, a dash stands for a dot and two dashes for a dash.
        String domain = label.replace('-', '.').replace("..", "-");
        return namespace.equalsIgnoreCase("ipns") && domain.contains(".") ? "/ipns/" + domain : "";
    }

    private static boolean isCid(String text) {
        try {
            return resemblesCid(text) && IpfsPath.parse(text).bareCid().isPresent();
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static String percentDecoded(String path) {
        return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String unwrap(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isWrapper(text.charAt(from))) {
            from++;
        }
        while (to > from && isWrapper(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static boolean isWrapper(char c) {
        return Character.isWhitespace(c) || WRAPPERS.indexOf(c) >= 0;
    }
}
