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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;

/**
 * The CID, IPNS key or domain at which a rule or a path starts, whichever way it is spelled.
 *
 * @param isName whether it is in {@code /ipns/}
 * @param cid null for a domain
 * @param domain in lower case; empty for a CID or a key
 */
record RuleRoot(boolean isName, @Nullable Cid cid, String domain) {
    /** The root of rules that apply to a path below every root. */
    static final RuleRoot ANY = new RuleRoot(false, null, "");

    /** Bitswap and provider records name a block without its codec, so a legacy rule must match under each of these. */
    private static final List<Long> USUAL_CODECS = List.of(Cid.RAW, Cid.DAG_PB, Cid.DAG_CBOR);

    static RuleRoot of(Cid cid) {
        return new RuleRoot(false, cid, "");
    }

    static RuleRoot of(IpfsPath path) {
        return path.namespace() == IpfsPath.Namespace.IPNS ? ofName(path.rootText()) : of(path.root());
    }

    static RuleRoot ofName(String name) {
        return IpnsNames.parse(name)
                .map(key -> new RuleRoot(true, key.toCid(), ""))
                .orElseGet(() -> new RuleRoot(
                        true,
                        null,
                        (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT)));
    }

    /** Bytes that differ for different roots, and are the beginning of no other root's. */
    byte[] identity() {
        byte[] value = cid == null
                ? (domain + "/").getBytes(StandardCharsets.UTF_8)
                : cid.multihash().bytes();
        return ByteBuffer.allocate(2 + value.length)
                .put((byte) (isName ? 1 : 0))
                .put((byte) (cid == null ? 1 : 0))
                .put(value)
                .array();
    }

    /** The text that a double-hash rule for a path below this root is the hash of. */
    String preimage(String path) {
        return (cid == null ? "/ipns/" + domain : cid.multihash().base58()) + (path.isEmpty() ? "" : "/" + path);
    }

    /** The texts that a legacy double-hash rule for a path below this root can be the hash of. */
    List<String> legacyPreimages(String path) {
        if (cid == null) {
            return List.of(domain + "/" + path);
        }
        List<String> texts = new ArrayList<>(List.of(cid.toV1() + "/" + path));
        if (!isName && path.isEmpty()) {
            for (long codec : USUAL_CODECS) {
                if (codec != cid.codec()) {
                    texts.add(Cid.v1(codec, cid.multihash()) + "/");
                }
            }
        }
        return texts;
    }
}
