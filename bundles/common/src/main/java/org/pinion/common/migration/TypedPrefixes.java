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
package org.pinion.common.migration;

import java.nio.charset.StandardCharsets;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the prefixes that 0.4.0 and earlier releases stored as they were typed. There {@code media} also opened
 * {@code media-internal/}, and {@code media/*} opened nothing.
 */
public final class TypedPrefixes {
    /** The entries are percent-encoded, so they contain neither a quote nor a bracket. */
    private static final Pattern LIMITS = Pattern.compile("\"buckets\":\\[[^\\]]*]");

    /** A bucket and a prefix. A current entry that ends without a slash has an unencoded asterisk. */
    private static final Pattern LIMIT = Pattern.compile("\"([^\"/,]+)/([^\"*]*)\"");

    private TypedPrefixes() {}

    /**
     * Returns what the keys begin with that a public grant opens. It is converted when it is read, because only another record tells
     * whether it is from a bucket policy, whose asterisk was left out.
     *
     * @param policy the text of the bucket's policy; empty for none
     */
    public static String ofGrant(String typed, String bucket, String policy) {
        return policy.contains(":" + bucket + "/" + typed + "*\"") ? typed : meaning(typed);
    }

    static byte[] upgradeAccessKey(byte[] json) {
        return LIMITS.matcher(new String(json, StandardCharsets.ISO_8859_1))
                .replaceFirst(limits ->
                        Matcher.quoteReplacement(LIMIT.matcher(limits.group()).replaceAll(TypedPrefixes::upgradeLimit)))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String upgradeLimit(MatchResult limit) {
        String prefix = meaning(limit.group(2).replace("%2A", "*").replace("%3A", ":"))
                .replace("*", "%2A")
                .replace(":", "%3A");
        return Matcher.quoteReplacement('"' + limit.group(1) + "/" + prefix + (prefix.endsWith("/") ? "\"" : "*\""));
    }

    /** A prefix that ends with a separator, such as {@code img-}, names no folder. */
    private static String meaning(String typed) {
        if (typed.endsWith("*")) {
            return typed.matches("(?!s3://)[^/*][^*]*\\*") ? typed.substring(0, typed.length() - 1) : typed;
        }
        return typed.matches("(?s)(.*[-_./])?") ? typed : typed + "/";
    }
}
