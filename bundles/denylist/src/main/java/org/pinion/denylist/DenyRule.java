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

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.Multihash;

/**
 * One rule of a denylist.
 *
 * @param allows whether it is an exception, written with {@code !}
 * @param path decoded, without slashes at its ends
 * @param isPrefix whether it applies to every path that begins with {@code path}
 * @param hash the hash of a double-hash rule, which has no root and no path; null for other rules
 * @spec https://specs.ipfs.tech/compact-denylist-format/ "Block item"
 */
record DenyRule(
        boolean allows,
        RuleRoot root,
        String path,
        boolean isPrefix,
        @Nullable Multihash hash) {
    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9_.-]{1,253}");
    private static final int LEGACY_HASH_CHARS = 64;

    /** The empty file and directory in their encodings. Countless DAGs contain them, and Kubo never blocks them either. */
    private static final Set<Multihash> EMPTY_BLOCKS = Stream.of("", "0a020801", "0a0408021800", "a0", "7b7d")
            .map(HexFormat.of()::parseHex)
            .flatMap(block -> Stream.of(Multihash.sha256(block), Multihash.identity(block)))
            .collect(Collectors.toUnmodifiableSet());

    static boolean isEmptyBlock(Cid cid) {
        return EMPTY_BLOCKS.contains(cid.multihash());
    }

    /**
     * Parses a rule without its hints.
     *
     * @throws IllegalArgumentException with the reason
     */
    static DenyRule parse(String text) {
        // Kubo also reads + and - as the mark of an exception.
        boolean allows = !text.isEmpty() && "!+-".indexOf(text.charAt(0)) >= 0;
        String rule = allows ? text.substring(1) : text;
        if (rule.startsWith("//")) {
            return new DenyRule(allows, RuleRoot.ANY, "", false, doubleHash(rule.substring(2)));
        }
        if (!rule.startsWith("/")) {
            throw new IllegalArgumentException("a rule must begin with /ipfs/, /ipns/ or //");
        }
        String[] parts = rule.split("/", 4);
        if (!Set.of("ipfs", "ipld", "ipns").contains(parts[1])) {
            if (parts.length > 2 && isCid(parts[2])) {
                throw new IllegalArgumentException("a rule for a CID must begin with /ipfs/");
            }
            return withPath(allows, RuleRoot.ANY, rule);
        }
        String root = parts.length > 2 ? parts[2] : "";
        return withPath(allows, parts[1].equals("ipns") ? name(root) : cid(root), parts.length > 3 ? parts[3] : "");
    }

    private static boolean isCid(String text) {
        try {
            return Cid.parse(text).multihash().code() != Multihash.IDENTITY;
        } catch (IllegalArgumentException other) {
            return false;
        }
    }

    private static RuleRoot cid(String text) {
        Cid cid;
        try {
            cid = Cid.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("/ipfs/ must be followed by a valid CID", e);
        }
        if (isEmptyBlock(cid)) {
            throw new IllegalArgumentException(
                    "this is the empty file or directory, which much other content contains");
        }
        return RuleRoot.of(cid);
    }

    private static RuleRoot name(String text) {
        RuleRoot root = RuleRoot.ofName(text);
        if (root.cid() == null
                && !(DOMAIN.matcher(root.domain()).matches() && root.domain().contains("."))) {
            throw new IllegalArgumentException("/ipns/ must be followed by an IPNS key or a domain");
        }
        return root;
    }

    private static DenyRule withPath(boolean allows, RuleRoot root, String encoded) {
        boolean isPrefix = encoded.endsWith("*");
        String path;
        try {
            path = URLDecoder.decode(
                    encoded.substring(0, encoded.length() - (isPrefix ? 1 : 0)).replace("+", "%2B"),
                    StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the path has a % that no two hexadecimal digits follow; write it as %25", e);
        }
        path = String.join("/", IpfsPath.split(path));
        if (root.equals(RuleRoot.ANY) && path.isEmpty()) {
            throw new IllegalArgumentException("a rule needs a CID, a name or a path");
        }
        return new DenyRule(allows, root, path, isPrefix, null);
    }

    private static Multihash doubleHash(String text) {
        if (text.length() == LEGACY_HASH_CHARS && text.chars().allMatch(HexFormat::isHexDigit)) {
            return Multihash.of(Multihash.SHA2_256, HexFormat.of().parseHex(text));
        }
        try {
            Multihash hash = Multihash.ofBytes(Multibase.base58(text));
            boolean usual = hash.code() == Multihash.SHA2_256 && hash.digestSize() == LEGACY_HASH_CHARS / 2;
            // Hashing fails for a function or a length that is not supported.
            if (usual
                    || (hash.code() != Multihash.IDENTITY
                            && Hashes.sum(hash.code(), hash.digestSize(), new byte[0])
                                            .digestSize()
                                    > 0)) {
                return hash;
            }
        } catch (IllegalArgumentException e) {
            throw badHash(e);
        }
        throw badHash(null);
    }

    private static IllegalArgumentException badHash(@Nullable Exception cause) {
        return new IllegalArgumentException(
                "// must be followed by a base58 multihash of a known hash function, or by 64 hexadecimal digits",
                cause);
    }

    /** Bytes that are equal for two rules exactly if they match the same content. */
    byte[] identity() {
        return hash != null
                ? identity(hash)
                : identity(root.identity(), path.getBytes(StandardCharsets.UTF_8), isPrefix);
    }

    /** The identity of a rule in clear text. */
    static byte[] identity(byte[] root, byte[] path, boolean isPrefix) {
        return ByteBuffer.allocate(1 + root.length + path.length)
                .put((byte) (isPrefix ? '*' : '='))
                .put(root)
                .put(path)
                .array();
    }

    /** The identity of a double-hash rule. */
    static byte[] identity(Multihash hash) {
        return ByteBuffer.allocate(1 + hash.size())
                .put((byte) '#')
                .put(hash.bytes())
                .array();
    }
}
