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
package org.pinion.common;

import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes secrets from text that is logged, stored or shown to others. Pure; any thread. */
public final class Redaction {
    /** The text that replaces a secret. */
    public static final String HIDDEN = "***";

    private static final int HEX_SECRET_CHARS = 64;
    private static final Pattern URL = Pattern.compile("(?<=\\w://)[^\\s\"]+");

    /** The JSON parser quotes a word that it does not understand, which may be a password whose quotes are missing. */
    private static final String UNPARSED = "Unrecognized token '";

    /** Tokens, invitations, share links, webhook secrets, JSON Web Tokens and cluster secrets, which end up in the wrong argument. */
    private static final Pattern SECRET =
            Pattern.compile("(?:pinion[a-z0-9]*|whsec)_[\\w+/=-]{16,}|\\beyJ[\\w-]{8,}\\.[\\w.-]*|\\b\\p{XDigit}{64}\\b"
                    + "|(?<=" + UNPARSED + ")[^']+");

    private static final Pattern SECRET_NAME = Pattern.compile(
            "(?i)(.*[_.-])?(secrets?|private_?key|password|passphrase|credentials|authorization|token)");

    private Redaction() {}

    /** Hides everything that has the form of one of Pinion's secrets, and reduces URLs to their scheme, host and port. */
    public static String redact(String text) {
        String hosts = text.contains("://")
                ? URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement(host(url.group())))
                : text;
        return mayHoldSecret(hosts) ? SECRET.matcher(hosts).replaceAll(HIDDEN) : hosts;
    }

    /** Spares most lines of the request log the regular expression. */
    private static boolean mayHoldSecret(String text) {
        int digits = 0;
        for (int i = 0; i < text.length() && digits < HEX_SECRET_CHARS; i++) {
            digits = HexFormat.isHexDigit(text.charAt(i)) ? digits + 1 : 0;
        }
        return digits == HEX_SECRET_CHARS || text.contains("_") || text.contains("eyJ") || text.contains(UNPARSED);
    }

    /** Hides the given values, whatever their form, and nothing else. */
    public static String hide(String text, Collection<String> secrets) {
        List<String> longestFirst = secrets.stream()
                .filter(secret -> !secret.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String clean = text;
        for (String secret : longestFirst) {
            clean = clean.replace(secret, HIDDEN);
        }
        return clean;
    }

    /** Whether the name of a setting, option or parameter suggests a secret, as {@code client_secret} does. */
    public static boolean isSecretName(String name) {
        return SECRET_NAME.matcher(name).matches();
    }

    /** Whether a query parameter or header counts as secret by its name alone, on every path. A URL can hold credentials. */
    public static boolean isSecretParameter(String name) {
        return name.equals("url") || isSecretName(name);
    }

    /** The user, the path and the query of a URL can all hold credentials. */
    private static String host(String afterScheme) {
        int authorityEnd = afterScheme.split("[/?#]", 2)[0].length();
        int at = afterScheme.lastIndexOf('@');
        if (at > authorityEnd) {
            return HIDDEN;
        }
        return afterScheme.substring(at + 1, authorityEnd)
                + (afterScheme.length() > authorityEnd + 1 ? "/" + HIDDEN : "");
    }
}
