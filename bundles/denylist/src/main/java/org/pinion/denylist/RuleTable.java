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
package org.pinion.denylist;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Set;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The rules of one list, as a hash table of 64-bit fingerprints with 12 bytes in each slot. The fingerprints are salted, so
 * nobody can make content that collides with a rule. It is filled by one thread, and then only read.
 */
final class RuleTable {
    /** With it a table has at most 50 MB. */
    static final int MAX_RULES = 3_000_000;

    private static final byte[] SALT = salt();

    private long[] fingerprints = new long[16];
    /** The line of each slot's rule, negated for an exception; 0 in a free slot. */
    private int[] lines = new int[16];

    private int size;
    private final Set<Integer> prefixLengths = new HashSet<>();
    private final Set<HashFunction> hashFunctions = new HashSet<>();

    /** The function and the length of a double hash. */
    record HashFunction(long code, int digestBytes) {}

    private static byte[] salt() {
        byte[] salt = new byte[8];
        new SecureRandom().nextBytes(salt);
        return salt;
    }

    /** The fingerprint of a {@linkplain DenyRule#identity() rule's identity}. */
    static long fingerprint(byte[] identity) {
        return ByteBuffer.wrap(Multihash.sha256(SALT, identity).digest()).getLong();
    }

    /** Adds a rule, which replaces an earlier one for the same content. Lines count from 1. */
    void add(DenyRule rule, int line) {
        Multihash hash = rule.hash();
        if (hash != null) {
            hashFunctions.add(new HashFunction(hash.code(), hash.digestSize()));
        } else if (rule.isPrefix()) {
            prefixLengths.add(rule.path().getBytes(StandardCharsets.UTF_8).length);
        }
        if (size >= lines.length / 4 * 3) {
            grow();
        }
        put(fingerprint(rule.identity()), rule.allows() ? -line : line);
    }

    private void put(long fingerprint, int line) {
        int slot = slot(fingerprint);
        size += lines[slot] == 0 ? 1 : 0;
        fingerprints[slot] = fingerprint;
        lines[slot] = line;
    }

    private int slot(long fingerprint) {
        int mask = lines.length - 1;
        int slot = (int) fingerprint & mask;
        while (lines[slot] != 0 && fingerprints[slot] != fingerprint) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void grow() {
        long[] oldFingerprints = fingerprints;
        int[] oldLines = lines;
        fingerprints = new long[oldLines.length * 2];
        lines = new int[oldLines.length * 2];
        size = 0;
        for (int i = 0; i < oldLines.length; i++) {
            if (oldLines[i] != 0) {
                put(oldFingerprints[i], oldLines[i]);
            }
        }
    }

    /** The line of the last rule that has one of the fingerprints, negated for an exception; 0 if there is none. */
    int lastMatch(long[] wanted) {
        int last = 0;
        for (long fingerprint : wanted) {
            int line = lines[slot(fingerprint)];
            last = Math.abs(line) > Math.abs(last) ? line : last;
        }
        return last;
    }

    /** The number of different rules. */
    int size() {
        return size;
    }

    /** The lengths of the paths of prefix rules, in bytes. */
    Set<Integer> prefixLengths() {
        return prefixLengths;
    }

    Set<HashFunction> hashFunctions() {
        return hashFunctions;
    }
}
