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
package org.pinion.spi.state;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.spi.Pin;

/**
 * What a user typed to find pins. It matches a pin whose name contains it in any case, a pin whose CID begins with it as the CID is
 * printed, and the pin of a whole CID in any version and base.
 *
 * @param text empty to match every pin
 */
public record SearchText(String text) {
    private static final int CID_V0_CHARS = 46;
    private static final char FIRST_HANGUL_JAMO = 0x1100;
    private static final char LAST_HANGUL_JAMO = 0x11ff;

    /** Stands for a character that cannot be folded by itself. */
    private static final char NEEDS_CONTEXT = 0;

    /** The folded Latin, Greek and Cyrillic characters, because a search folds every name in the pin set. */
    private static final char[] FOLDED = foldedBelow(0x530);

    /** Matches every pin. */
    public static final SearchText ANY = new SearchText("");

    /** The search for a text, without the white space around it. */
    public static SearchText of(String text) {
        return new SearchText(text.strip());
    }

    /** A text in the form in which names are compared: in one case, and with accents composed. */
    public static String fold(String text) {
        char[] letters = text.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            char letter = letters[i];
            letters[i] = letter < FOLDED.length ? FOLDED[letter] : foldAlone(letter);
            if (letters[i] == NEEDS_CONTEXT) {
                return foldComposed(Normalizer.normalize(text, Normalizer.Form.NFC));
            }
        }
        return new String(letters);
    }

    private static char[] foldedBelow(int end) {
        char[] table = new char[end];
        for (int letter = 0; letter < end; letter++) {
            table[letter] = foldAlone((char) letter);
        }
        return table;
    }

    private static char foldAlone(char letter) {
        int type = Character.getType(letter);
        boolean combines = type == Character.NON_SPACING_MARK
                || type == Character.COMBINING_SPACING_MARK
                || type == Character.SURROGATE
                || (letter >= FIRST_HANGUL_JAMO && letter <= LAST_HANGUL_JAMO);
        int lower = lowerCase(letter);
        return combines || lower == 'ß' ? NEEDS_CONTEXT : (char) lower;
    }

    /** The detour unites letters that share a capital, such as the two Greek sigmas. */
    private static int lowerCase(int letter) {
        return Character.toLowerCase(Character.toUpperCase(letter));
    }

    private static String foldComposed(String composed) {
        StringBuilder folded = new StringBuilder(composed.length());
        for (int i = 0; i < composed.length(); ) {
            int letter = composed.codePointAt(i);
            i += Character.charCount(letter);
            int lower = lowerCase(letter);
            if (lower == 'ß') {
                folded.append("ss");
            } else {
                folded.appendCodePoint(lower);
            }
        }
        return folded.toString();
    }

    /** Prepares the comparison with many pins. */
    public Matcher matcher() {
        return new Matcher(text);
    }

    /** A search text whose case is folded and whose CID is decoded. Immutable. */
    public static final class Matcher {
        private final String text;
        private final String folded;
        private final List<CidRange> cids = new ArrayList<>();

        /** The CIDs whose first bytes lie between two bounds of equal length, which are included. */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        private record CidRange(byte[] lowest, byte[] highest) {
            boolean contains(byte[] cid) {
                int length = Math.min(cid.length, lowest.length);
                return Arrays.compareUnsigned(cid, 0, length, lowest, 0, lowest.length) >= 0
                        && Arrays.compareUnsigned(cid, 0, length, highest, 0, highest.length) <= 0;
            }
        }

        private Matcher(String text) {
            this.text = text;
            folded = fold(text);
            if (!addWholeCid()) {
                addCidPrefix();
            }
        }

        private boolean addWholeCid() {
            Cid cid;
            try {
                cid = Cid.parse(text).toV1();
            } catch (IllegalArgumentException notACid) {
                return false;
            }
            cids.add(new CidRange(cid.bytes(), cid.bytes()));
            if (cid.codec() == Cid.DAG_PB) {
                byte[] v0 = cid.multihash().bytes();
                cids.add(new CidRange(v0, v0));
            }
            return true;
        }

        /** Fills the text up with the lowest and the highest digit, so that a search compares bytes and prints no CID. */
        private void addCidPrefix() {
            if (text.length() <= CID_V0_CHARS && text.matches("Qm[1-9A-HJ-NP-Za-km-z]*")) {
                int missing = CID_V0_CHARS - text.length();
                cids.add(new CidRange(
                        Multibase.base58(text + "1".repeat(missing)), Multibase.base58(text + "z".repeat(missing))));
            } else if (folded.matches("ba[a-z2-7]*")) {
                int digits = folded.length() - 1;
                int missing = 8 - digits % 8;
                int bytes = (digits * 5 + 7) / 8;
                cids.add(new CidRange(
                        Arrays.copyOf(Multibase.decode(folded + "a".repeat(missing)), bytes),
                        Arrays.copyOf(Multibase.decode(folded + "7".repeat(missing)), bytes)));
            }
        }

        /** The text that is searched for. */
        public String text() {
            return text;
        }

        /** Whether a pin matches. */
        public boolean matches(Pin pin) {
            return matches(pin.cid().bytes(), pin.options().name());
        }

        /** Whether the pin with these bytes of a CID and this name matches. */
        public boolean matches(byte[] cid, String name) {
            for (CidRange range : cids) {
                if (range.contains(cid)) {
                    return true;
                }
            }
            return text.isEmpty() || fold(name).contains(folded);
        }
    }
}
