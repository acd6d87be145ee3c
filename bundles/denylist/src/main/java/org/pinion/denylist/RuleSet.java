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

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.denylist.RuleTable.HashFunction;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.denylist.Denylist;

/** The rules of all lists at one time. The last rule that matches decides, within a list and across lists. Thread-safe. */
final class RuleSet implements Denylist {
    private static final int CACHE_SLOTS = 1 << 13;
    private static final int MAX_CACHED_CHARS = 256;

    private final List<RuleList> lists;
    private final boolean empty;
    private final Set<Integer> prefixLengths = new HashSet<>();
    private final Set<HashFunction> hashFunctions = new HashSet<>();

    /**
     * CIDs and texts of paths that were found to be allowed, because a lookup computes about ten hashes. They are immutable, so
     * threads share the slots without a lock.
     */
    private final Object[] allowed;

    /** The rule that decides. */
    record Match(String source, int line, boolean blocks) {}

    RuleSet(List<RuleList> lists) {
        this.lists = List.copyOf(lists);
        for (RuleList list : lists) {
            prefixLengths.addAll(list.rules().prefixLengths());
            hashFunctions.addAll(list.rules().hashFunctions());
        }
        empty = lists.stream().allMatch(list -> list.rules().size() == 0);
        allowed = new Object[empty ? 0 : CACHE_SLOTS];
    }

    List<RuleList> lists() {
        return lists;
    }

    @Override
    public boolean isEmpty() {
        return empty;
    }

    @Override
    public boolean blocks(Cid cid) {
        if (empty || cid.equals(allowed[slot(cid)])) {
            return false;
        }
        Match match = match(RuleRoot.of(cid), "");
        boolean blocks = match != null && match.blocks();
        if (!blocks && cid.size() <= MAX_CACHED_CHARS) {
            allowed[slot(cid)] = cid;
        }
        return blocks;
    }

    @Override
    public boolean blocks(IpfsPath path) {
        if (empty) {
            return false;
        }
        String text = path.toString();
        if (text.equals(allowed[slot(text)])) {
            return false;
        }
        Match match = match(path);
        boolean blocks = match != null && match.blocks();
        if (!blocks && text.length() <= MAX_CACHED_CHARS) {
            allowed[slot(text)] = text;
        }
        return blocks;
    }

    private static int slot(Object key) {
        int hash = key.hashCode();
        return (hash ^ (hash >>> 16)) & (CACHE_SLOTS - 1);
    }

    /** The rule that blocks the root of a path, or else the one that decides about the path; null if none matches. */
    @Nullable
    Match match(IpfsPath path) {
        RuleRoot root = RuleRoot.of(path);
        Match ofRoot = match(root, "");
        return path.names().isEmpty() || (ofRoot != null && ofRoot.blocks())
                ? ofRoot
                : match(root, String.join("/", path.names()));
    }

    private @Nullable Match match(RuleRoot root, String path) {
        Cid cid = root.cid();
        if (empty || (cid != null && DenyRule.isEmptyBlock(cid))) {
            return null;
        }
        long[] fingerprints = candidates(root, path);
        for (int i = lists.size() - 1; i >= 0; i--) {
            int line = lists.get(i).rules().lastMatch(fingerprints);
            if (line != 0) {
                return new Match(lists.get(i).source(), Math.abs(line), line > 0);
            }
        }
        return null;
    }

    /** The fingerprints of all rules that would match. */
    private long[] candidates(RuleRoot root, String path) {
        List<byte[]> rules = new ArrayList<>();
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        for (RuleRoot start : path.isEmpty() ? List.of(root) : List.of(root, RuleRoot.ANY)) {
            byte[] identity = start.identity();
            rules.add(DenyRule.identity(identity, bytes, false));
            for (int length : prefixLengths) {
                if (length <= bytes.length) {
                    rules.add(DenyRule.identity(identity, Arrays.copyOf(bytes, length), true));
                }
            }
        }
        for (HashFunction function : hashFunctions) {
            rules.add(hashed(function, root.preimage(path)));
            if (function.code() == Multihash.SHA2_256) {
                root.legacyPreimages(path).forEach(text -> rules.add(hashed(function, text)));
            }
        }
        return rules.stream().mapToLong(RuleTable::fingerprint).toArray();
    }

    private static byte[] hashed(HashFunction function, String text) {
        return DenyRule.identity(
                Hashes.sum(function.code(), function.digestBytes(), text.getBytes(StandardCharsets.UTF_8)));
    }
}
