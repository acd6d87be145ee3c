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

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;

/**
 * A text in a list that refers to content, or is meant to.
 *
 * @param path null if the text is no valid reference
 * @param error the reason for that; otherwise empty
 */
record ListedReference(String text, @Nullable IpfsPath path, String error) {
    private static final int MIN_CHARS = 8;
    private static final int HASH_CHARS = 32;
    /** Spares ordinary words and peer IDs the cost of a failed parse. */
    private static final Pattern CANDIDATE = Pattern.compile(
            "(?<!\\p{Alnum})(?:(?:baf|BAF|f01)\\p{Alnum}{5,}|uA[\\w-]{40,}|(?!12D3Koo)\\p{Alnum}{32,})");

    private static final Pattern MISTYPED =
            Pattern.compile("(?:ipfs://|/ipfs/)?(?:Qm\\p{Alnum}{38,50}|baf[yk][a-z0-9]{40,70})(?:/.*)?");
    private static final Pattern MULTIADDRESS = Pattern.compile("/(?:ip[46]|dns[46]?|dnsaddr|p2p)/");
    private static final Pattern WORD = Pattern.compile("[^\\s\\h,;|\"'`<>()\\[\\]{}\\\\]{" + MIN_CHARS + ",}");

    /** Reads a text that has to be one reference. */
    static ListedReference of(String text) {
        try {
            return new ListedReference(text, ContentReferences.parse(text), "");
        } catch (IllegalArgumentException e) {
            return new ListedReference(text, null, String.valueOf(e.getMessage()));
        }
    }

    /** The references in any text. If all of it is one reference or one mistyped CID, the result has that very text. */
    static List<ListedReference> findAll(String text) {
        ListedReference bare =
                text.length() >= HASH_CHARS && longestWord(text) == text.length() && !text.startsWith("12D3Koo")
                        ? of(text)
                        : null;
        if (bare != null) {
            return bare.isContent() || MISTYPED.matcher(text).matches() ? List.of(bare) : List.of();
        }
        if (!mayContainOne(text)) {
            // An input method can turn a CID into full-width letters.
            return Normalizer.isNormalized(text, Normalizer.Form.NFKC)
                    ? List.of()
                    : findAll(Normalizer.normalize(text, Normalizer.Form.NFKC));
        }
        List<ListedReference> found = new ArrayList<>();
        for (Matcher word = WORD.matcher(text); word.find(); ) {
            findInWord(word.group(), found);
        }
        if (found.size() == 1 && !isWhole(found, text)) {
            // The names in a path can have blanks and brackets.
            ListedReference whole = of(text);
            return whole.isContent() ? List.of(whole) : found;
        }
        return found.isEmpty() && MISTYPED.matcher(text).matches() ? List.of(of(text)) : found;
    }

    /** Whether the result of {@link #findAll} is the text itself. */
    static boolean isWhole(List<ListedReference> found, String text) {
        return found.size() == 1 && found.get(0).text.equals(text);
    }

    private static boolean mayContainOne(String text) {
        return text.length() >= MIN_CHARS
                && ((longestWord(text) >= MIN_CHARS && CANDIDATE.matcher(text).find()) || text.contains("ipns"));
    }

    /** The longest run of ASCII letters and digits. Every key and value of a list is checked, for which a pattern is too slow. */
    private static int longestWord(String text) {
        int longest = 0;
        int run = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            run = c < 128 && Character.isLetterOrDigit(c) ? run + 1 : 0;
            longest = Math.max(longest, run);
        }
        return longest;
    }

    private static void findInWord(String word, List<ListedReference> found) {
        if (!mayContainOne(word) || MULTIADDRESS.matcher(word).lookingAt()) {
            return;
        }
        ListedReference whole = of(word);
        if (whole.isContent()) {
            found.add(whole);
            return;
        }
        CANDIDATE
                .matcher(word)
                .results()
                .map(part -> of(part.group()))
                .filter(ListedReference::isContent)
                .forEach(found::add);
    }

    private boolean isContent() {
        return path != null
                && path.bareCid().filter(cid -> cid.codec() == Cid.LIBP2P_KEY).isEmpty();
    }

    /** Whether another reference is to the same content, or to a path below it. */
    boolean covers(ListedReference other) {
        IpfsPath inner = other.path;
        return path != null && inner != null && (canonical(inner) + "/").startsWith(canonical(path) + "/");
    }

    private static String canonical(IpfsPath path) {
        return path.namespace() == IpfsPath.Namespace.IPNS
                ? path.toString()
                : path.root().toV1() + (path.names().isEmpty() ? "" : "/" + String.join("/", path.names()));
    }
}
