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

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** Reads dag-cbor from an array; every length is checked against what is left before anything is allocated. */
final class CborReader {
    static final int UNSIGNED = 0;
    static final int NEGATIVE = 1;
    static final int BYTES = 2;
    static final int TEXT = 3;
    static final int LIST = 4;
    static final int MAP = 5;
    static final int TAG = 6;
    static final int LINK_TAG = 42;

    private static final int BREAK = 0xff;
    private static final int INDEFINITE = 31;

    /** What a reader accepts. */
    enum Dialect {
        /** No tags but links, and only finite floats. */
        STRICT,
        /** Also other tags, which are ignored, and any float. */
        LENIENT,
        /** As {@link #LENIENT}, but without links. */
        PLAIN
    }

    private final byte[] in;
    private final Dialect dialect;
    private @Nullable ValueLimit limit;
    private boolean skipChecksKeys;
    private int at;
    // the head that was read last
    private int major;
    private int info;
    private long argument;

    CborReader(byte[] in) {
        this(in, Dialect.STRICT);
    }

    CborReader(byte[] in, Dialect dialect) {
        this.in = in;
        this.dialect = dialect;
    }

    /** Makes {@link #value} fail beyond the {@link ValueLimit}. */
    CborReader limited() {
        limit = new ValueLimit();
        return this;
    }

    /** Fails where {@link #value} and {@link #end} would, also for a repeated map key, but builds no value. */
    void validate() {
        CborReader copy = fork();
        copy.skipChecksKeys = true;
        copy.links();
    }

    /** Reads a value, but keeps of a list or a map only its kind and the links in it. */
    @Nullable
    Object outline() {
        if (!isAt(LIST) && !isAt(MAP)) {
            return value(0);
        }
        List<Cid> links = new ArrayList<>();
        Object outline = isAt(LIST) ? links : Map.of("", links);
        skip(0, links);
        return outline;
    }

    /** Passes over the map that the reader {@link #isAt} and returns a reader at the value of each wanted key in it. */
    Map<String, CborReader> fields(List<String> wanted) {
        Map<String, CborReader> fields = new HashMap<>();
        head(0);
        for (long left = count(2); more(left); left--) {
            head(0);
            expect(TEXT, "a map key");
            String key = text();
            if (wanted.contains(key)) {
                fields.put(key, fork());
            }
            skip(0, new ArrayList<>());
        }
        return fields;
    }

    /** Calls {@code element}, which must read one value, for each element of the list that the reader {@link #isAt}. */
    void elements(Consumer<CborReader> element) {
        head(0);
        for (long left = count(1); more(left); left--) {
            element.accept(this);
        }
    }

    /** Whether the next value has a major type. */
    boolean isAt(int type) {
        return at < in.length && (in[at] & 0xff) >> 5 == type;
    }

    /** A second reader at the same position. */
    CborReader fork() {
        CborReader fork = new CborReader(in, dialect);
        fork.at = at;
        return fork;
    }

    /** Reads a whole block. */
    @Nullable
    Object document() {
        Object value = value(0);
        end();
        return value;
    }

    /** Returns the links of a whole block. */
    List<Cid> links() {
        List<Cid> links = new ArrayList<>();
        skip(0, links);
        end();
        return links;
    }

    private void countValue() {
        if (limit != null) {
            limit.count();
        }
    }

    void end() {
        if (at != in.length) {
            throw bad((in.length - at) + " bytes follow the value");
        }
    }

    @Nullable
    Object value(int depth) {
        countValue();
        head(depth);
        return switch (major) {
            case UNSIGNED -> argument >= 0 ? (Object) argument : new BigInteger(Long.toUnsignedString(argument));
            case NEGATIVE -> argument >= 0 ? (Object) ~argument : new BigInteger(Long.toUnsignedString(argument)).not();
            case BYTES -> bytes();
            case TEXT -> text();
            case LIST -> list(depth);
            case MAP -> map(depth);
            case TAG -> isIgnoredTag() ? value(depth + 1) : link(depth);
            default -> simple();
        };
    }

    /** Passes over one value and collects the links in it. */
    void skip(int depth, List<Cid> links) {
        head(depth);
        switch (major) {
            case UNSIGNED, NEGATIVE -> {}
            case BYTES, TEXT -> skipString();
            case LIST -> {
                for (long left = count(1); more(left); left--) {
                    skip(depth + 1, links);
                }
            }
            case MAP -> {
                Set<String> keys = skipChecksKeys ? new HashSet<>() : null;
                for (long left = count(2); more(left); left--) {
                    head(depth + 1);
                    expect(TEXT, "a map key");
                    if (keys == null) {
                        skipString();
                    } else {
                        String key = text();
                        if (!keys.add(key)) {
                            throw repeated(key);
                        }
                    }
                    skip(depth + 1, links);
                }
            }
            case TAG -> {
                if (isIgnoredTag()) {
                    skip(depth + 1, links);
                } else {
                    links.add(link(depth));
                }
            }
            default -> simple();
        }
    }

    private List<@Nullable Object> list(int depth) {
        List<@Nullable Object> list = new ArrayList<>(0);
        for (long left = count(1); more(left); left--) {
            list.add(value(depth + 1));
        }
        return list;
    }

    private Map<String, @Nullable Object> map(int depth) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>(2);
        for (long left = count(2); more(left); left--) {
            head(depth + 1);
            expect(TEXT, "a map key");
            String key = text();
            if (map.containsKey(key)) {
                throw repeated(key);
            }
            countValue();
            map.put(key, value(depth + 1));
        }
        return map;
    }

    private IllegalArgumentException repeated(String key) {
        return bad("map key \"" + key + "\" is repeated");
    }

    private boolean isIgnoredTag() {
        return dialect != Dialect.STRICT && argument != LINK_TAG;
    }

    private Cid link(int depth) {
        if (argument != LINK_TAG || dialect == Dialect.PLAIN) {
            throw bad("tag " + Long.toUnsignedString(argument) + " is not allowed");
        }
        head(depth + 1);
        expect(BYTES, "a link");
        byte[] bytes = bytes();
        if (bytes.length < 2 || bytes[0] != 0) {
            throw bad("a link does not begin with 0x00");
        }
        return Cid.ofBytes(Arrays.copyOfRange(bytes, 1, bytes.length));
    }

    private @Nullable Object simple() {
        switch (info) {
            case 20:
                return false;
            case 21:
                return true;
            case 22, 23: // undefined is read as null, as Go does
                return null;
            case 25:
                return finite(half((int) argument));
            case 26:
                return finite(Float.intBitsToFloat((int) argument));
            case 27:
                return finite(Double.longBitsToDouble(argument));
            default:
                throw bad("simple value " + Long.toUnsignedString(argument) + " is not allowed");
        }
    }

    private double finite(double value) {
        if (dialect == Dialect.STRICT && !Double.isFinite(value)) {
            throw bad("float " + value + " is not allowed");
        }
        return value;
    }

    private static double half(int bits) {
        int exponent = (bits >> 10) & 0x1f;
        int mantissa = bits & 0x3ff;
        double magnitude = exponent == 0
                ? mantissa * 0x1p-24
                : exponent == 31
                        ? (mantissa == 0 ? Double.POSITIVE_INFINITY : Double.NaN)
                        : (mantissa + 1024) * Math.scalb(1.0, exponent - 25);
        return (bits & 0x8000) == 0 ? magnitude : -magnitude;
    }

    private String text() {
        return LosslessUtf8.decode(bytes());
    }

    private byte[] bytes() {
        if (info != INDEFINITE) {
            int start = at;
            advance();
            return Arrays.copyOfRange(in, start, at);
        }
        int type = major;
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        while (more(-1)) {
            piece(type);
            int start = at;
            advance();
            whole.write(in, start, at - start);
        }
        return whole.toByteArray();
    }

    private void skipString() {
        if (info != INDEFINITE) {
            advance();
            return;
        }
        int type = major;
        while (more(-1)) {
            piece(type);
            advance();
        }
    }

    private void piece(int type) {
        head(0);
        expect(type, "a piece of a string");
        if (info == INDEFINITE) {
            throw bad("a piece of a string has no length");
        }
    }

    private void advance() {
        if (argument < 0 || argument > in.length - at) {
            throw bad("a string of " + Long.toUnsignedString(argument) + " bytes, " + (in.length - at) + " are left");
        }
        at += (int) argument;
    }

    /** Elements of the list or map whose head was just read; below zero if a break ends it. */
    private long count(int headsPerElement) {
        if (info == INDEFINITE) {
            return Long.MIN_VALUE / 2;
        }
        if (argument < 0 || argument > (in.length - at) / headsPerElement) {
            throw bad(Long.toUnsignedString(argument) + " elements, " + (in.length - at) + " bytes are left");
        }
        return argument;
    }

    private boolean more(long left) {
        if (left >= 0) {
            return left > 0;
        }
        if (at < in.length && (in[at] & 0xff) == BREAK) {
            at++;
            return false;
        }
        return true;
    }

    private void expect(int wanted, String what) {
        if (major != wanted) {
            throw bad(what + " has type " + major);
        }
    }

    private void head(int depth) {
        if (depth > DagCbor.MAX_DEPTH) {
            throw bad("nested deeper than " + DagCbor.MAX_DEPTH);
        }
        int first = octet();
        major = first >> 5;
        info = first & 0x1f;
        argument = info;
        if (info >= 24 && info <= 27) {
            argument = 0;
            for (int left = 1 << (info - 24); left > 0; left--) {
                argument = argument << 8 | octet();
            }
        } else if (info >= 28 && (info != INDEFINITE || major < BYTES || major > MAP)) {
            throw bad("byte 0x" + Integer.toHexString(first) + " starts no value");
        }
    }

    private int octet() {
        if (at >= in.length) {
            throw bad("it ends too early");
        }
        return in[at++] & 0xff;
    }

    private IllegalArgumentException bad(String what) {
        return new IllegalArgumentException(
                "bad " + (dialect == Dialect.PLAIN ? "cbor" : "dag-cbor") + " at byte " + at + ": " + what);
    }
}
