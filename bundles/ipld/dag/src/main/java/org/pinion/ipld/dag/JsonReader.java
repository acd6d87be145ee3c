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
package org.pinion.ipld.dag;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads dag-json or json from an array. It is no general JSON parser, because it has to agree with Kubo on every block
 * that Kubo pins: invalid UTF-8 and unpaired surrogates become U+FFFD, no other encoding is detected, and NUL bytes may
 * follow the value.
 */
final class JsonReader {
    /** The sign and the digits of -2^64, the lowest integer of dag-cbor. */
    private static final int MAX_INTEGER_CHARS = 21;

    private static final int MAX_NUMBER_CHARS = 4096;
    /** Bytes are one value, but two levels of JSON. */
    private static final int LEVELS_OF_BYTES = 2;

    private final byte[] in;
    private final boolean dag;
    private final ValueLimit limit = new ValueLimit();
    /** Not null in a scan for links, which keeps only the keys of the maps that are open. */
    private final @Nullable List<Cid> links;
    /** The depth of the deepest value so far, where a link or bytes are one value. */
    private int deepest;

    private int at;

    private JsonReader(byte[] in, boolean dag, @Nullable List<Cid> links) {
        this.in = in;
        this.dag = dag;
        this.links = links;
    }

    /** @param dag whether maps with the only key "/" are links and bytes */
    static @Nullable Object read(byte[] block, boolean dag) {
        return new JsonReader(block, dag, null).document();
    }

    /** The links of a dag-json block, whatever the number of its values. */
    static List<Cid> links(byte[] block) {
        List<Cid> links = new ArrayList<>();
        JsonReader reader = new JsonReader(block, true, links);
        reader.document();
        DataModel.checkDepth(reader.deepest);
        return links;
    }

    private @Nullable Object document() {
        Object value = value(0);
        for (; at < in.length; at++) {
            if (!isSpace(in[at]) && in[at] != 0) {
                throw bad("unexpected content after the value");
            }
        }
        return value;
    }

    private void countValue() {
        if (links == null) {
            limit.count();
        }
    }

    private @Nullable Object value(int depth) {
        if (depth > DataModel.MAX_DEPTH + LEVELS_OF_BYTES) {
            throw bad("nested deeper than " + DataModel.MAX_DEPTH);
        }
        countValue();
        deepest = Math.max(deepest, depth);
        skipSpace();
        if (take('{')) {
            return map(depth);
        } else if (take('[')) {
            return list(depth);
        } else if (take('"')) {
            return string();
        } else if (take("true")) {
            return true;
        } else if (take("false")) {
            return false;
        }
        return take("null") ? null : number();
    }

    private List<@Nullable Object> list(int depth) {
        List<@Nullable Object> list = new ArrayList<>(0);
        skipSpace();
        if (take(']')) {
            return list;
        }
        do {
            Object element = value(depth + 1);
            if (links == null) {
                list.add(element);
            }
            skipSpace();
        } while (take(','));
        expect(']');
        return list;
    }

    private Object map(int depth) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>(2);
        int deepestOutside = deepest;
        skipSpace();
        if (take('}')) {
            return map;
        }
        do {
            expect('"');
            String key = string();
            if (map.containsKey(key)) {
                throw bad("map key \"" + key + "\" is repeated");
            }
            expect(':');
            countValue();
            Object field = value(depth + 1);
            boolean mayBeLinkOrBytes = map.isEmpty() && (key.equals("/") || key.equals("bytes"));
            map.put(key, links == null || mayBeLinkOrBytes ? field : null);
            skipSpace();
        } while (take(','));
        expect('}');
        Object value = dag && map.size() == 1 ? linkOrBytes(map) : map;
        if (links == null) {
            return value;
        }
        if (value instanceof Cid link) {
            links.add(link);
        }
        if (!(value instanceof Map)) {
            deepest = deepestOutside;
        }
        return map.size() == 1 ? value : Map.of();
    }

    private Object linkOrBytes(Map<String, @Nullable Object> map) {
        Object inner = map.get("/");
        try {
            if (inner instanceof String cid) {
                return Cid.parse(cid);
            }
            if (inner instanceof Map<?, ?> bytes && bytes.size() == 1 && bytes.get("bytes") instanceof String text) {
                return Base64.getDecoder().decode(text.replace("\n", "").replace("\r", ""));
            }
            return map;
        } catch (IllegalArgumentException e) {
            throw bad("the key \"/\" holds neither a CID nor bytes in base64: " + e.getMessage());
        }
    }

    /** Reads what follows the opening quote. */
    private String string() {
        StringBuilder text = new StringBuilder();
        int start = at;
        while (true) {
            int next = octet();
            if (next < ' ') {
                throw bad("a string holds the control character 0x" + Integer.toHexString(next));
            }
            if (next == '"' || next == '\\') {
                text.append(LosslessUtf8.decode(in, start, at - 1));
                if (next == '"') {
                    return LosslessUtf8.replaceUnpaired(text);
                }
                text.append(escaped());
                start = at;
            }
        }
    }

    private char escaped() {
        int kind = octet();
        int simple = "\"\\/bfnrt".indexOf(kind);
        if (simple >= 0) {
            return "\"\\/\b\f\n\r\t".charAt(simple);
        }
        if (kind != 'u') {
            throw bad("a string holds an unknown escape");
        }
        int unit = 0;
        for (int i = 0; i < 4; i++) {
            int digit = octet();
            if (!HexFormat.isHexDigit(digit)) {
                throw bad("an escape needs four hexadecimal digits");
            }
            unit = unit << 4 | HexFormat.fromHexDigit(digit);
        }
        return (char) unit;
    }

    private Object number() {
        int start = at;
        take('-');
        if (!take('0')) {
            digits(at == start ? "a value" : "a digit");
        }
        int integerEnd = at;
        if (take('.')) {
            digits("a digit");
        }
        if (take('e') || take('E')) {
            if (!take('+')) {
                take('-');
            }
            digits("a digit");
        }
        if (at - start > MAX_NUMBER_CHARS) {
            throw bad("a number of " + (at - start) + " characters, the limit is " + MAX_NUMBER_CHARS);
        }
        String text = new String(in, start, at - start, StandardCharsets.US_ASCII);
        if (at == integerEnd) {
            return integer(text);
        }
        double value = Double.parseDouble(text);
        if (Double.isInfinite(value)) {
            throw bad("float " + text + " needs more than 64 bits");
        }
        return value;
    }

    private Object integer(String text) {
        BigInteger value = text.length() > MAX_INTEGER_CHARS ? null : new BigInteger(text);
        if (value == null || value.bitLength() > Long.SIZE) {
            throw bad("integer " + text + " needs more than 64 bits");
        }
        return value.bitLength() < Long.SIZE ? (Object) value.longValue() : value;
    }

    private void digits(String expected) {
        int start = at;
        while (at < in.length && in[at] >= '0' && in[at] <= '9') {
            at++;
        }
        if (at == start) {
            throw bad(expected + " is expected");
        }
    }

    private void expect(char wanted) {
        skipSpace();
        if (!take(wanted)) {
            throw bad("'" + wanted + "' is expected");
        }
    }

    private boolean take(char wanted) {
        boolean found = at < in.length && in[at] == wanted;
        at += found ? 1 : 0;
        return found;
    }

    private boolean take(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (at + i >= in.length || in[at + i] != word.charAt(i)) {
                return false;
            }
        }
        at += word.length();
        return true;
    }

    private void skipSpace() {
        while (at < in.length && isSpace(in[at])) {
            at++;
        }
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    private int octet() {
        if (at >= in.length) {
            throw bad("it ends too early");
        }
        return in[at++] & 0xff;
    }

    private IllegalArgumentException bad(String what) {
        return new IllegalArgumentException("bad " + (dag ? "dag-json" : "json") + " at byte " + at + ": " + what);
    }
}
