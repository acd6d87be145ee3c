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
package org.pinion.consensus.crdt.dag;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.Varint;

/**
 * What a put was derived from. It travels in the ID of the put's element, which the reference overwrites.
 *
 * <pre>
 * id      = base64url(lineage), without padding; empty for a plain put
 * lineage = kind(1) varint(revision) fingerprint(8)*
 * </pre>
 *
 * @param kind why the pin was written
 * @param revision the priority of the put that stated the operator's terms; 0 if there is none or it is this put
 * @param seen the fingerprints of the elements that the put has taken into account
 * @spec bundles/consensus/crdt/README.md "Lineage"
 */
public record Lineage(Kind kind, long revision, List<Long> seen) {
    public static final Lineage PLAIN = new Lineage(Kind.PLAIN, 0, List.of());

    /** Keeps an element with the largest value within one delta. Further elements stay in the frontier. */
    public static final int MAX_SEEN = 256;

    /** Why a pin was written. */
    public enum Kind {
        /** A put without a lineage, which counts as the operator's. */
        PLAIN(0),
        OPERATOR(1),
        OWNER(2),
        /** A put that adds no owner, and so yields to a concurrent removal. */
        AMENDMENT(3);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }
    }

    public Lineage {
        seen = seen.stream().distinct().limit(MAX_SEEN).toList();
    }

    /** Identifies an element among those of its key by the last 8 bytes of its node's hash. */
    public static long fingerprint(Multihash block) {
        return HashFingerprints.print(block);
    }

    public boolean isPlain() {
        return kind == Kind.PLAIN;
    }

    public boolean isAmendment() {
        return kind == Kind.AMENDMENT;
    }

    /** Returns true if the put states the operator's terms instead of copying them. */
    public boolean statesTerms() {
        return kind == Kind.PLAIN || kind == Kind.OPERATOR;
    }

    public byte[] encode() {
        if (isPlain()) {
            return new byte[0];
        }
        ByteBuffer out = ByteBuffer.allocate(1 + Varint.size(revision) + seen.size() * Long.BYTES);
        Varint.write(revision, out.put(kind.code));
        seen.forEach(out::putLong);
        return out.array();
    }

    /** Reads the rest of a buffer. Throws IllegalArgumentException if it is malformed. */
    public static Lineage decode(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return PLAIN;
        }
        byte code = in.get();
        long revision = Varint.read(in);
        List<Long> seen = new ArrayList<>();
        while (in.remaining() >= Long.BYTES) {
            seen.add(in.getLong());
        }
        for (Kind kind : Kind.values()) {
            if (kind.code == code && kind != Kind.PLAIN && !in.hasRemaining()) {
                return new Lineage(kind, revision, seen);
            }
        }
        throw new IllegalArgumentException("bad lineage of kind " + code);
    }

    String id() {
        return isPlain() ? "" : Base64.getUrlEncoder().withoutPadding().encodeToString(encode());
    }

    /** Returns the lineage of a put. Any other ID counts as plain, because the reference accepts every ID. */
    public static Lineage of(Delta.Element put) {
        try {
            return put.id().isEmpty()
                    ? PLAIN
                    : decode(ByteBuffer.wrap(Base64.getUrlDecoder().decode(put.id())));
        } catch (IllegalArgumentException e) {
            return PLAIN;
        }
    }
}
