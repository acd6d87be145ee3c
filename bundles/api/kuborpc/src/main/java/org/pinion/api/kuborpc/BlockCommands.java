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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.KuboCodecs;
import org.pinion.common.http.ByteRange;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/** Single blocks. */
final class BlockCommands {
    /** Longest block that other nodes take. */
    static final int MAX_BLOCK_BYTES = 2 << 20;

    private static final int MIN_DIGEST_BYTES = 20;

    private final EmbeddedNode node;
    private final PinBackend pins;

    BlockCommands(EmbeddedNode node, PinBackend pins) {
        this.node = node;
        this.pins = pins;
    }

    List<Command> commands() {
        return List.of(
                Command.of("block/get", this::get, "offline"),
                Command.of("block/stat", this::stat, "offline"),
                Command.of("block/put", this::put, "cid-codec", "mhtype", "mhlen", "pin", "allow-big-block", "format"),
                Command.of("block/rm", this::remove, "force", "quiet"));
    }

    private void get(KuboCall call) throws IOException {
        BlockFetcher blocks = call.download().keep(call.blocks(node));
        Cid cid = PathArgument.resolve(call.path(call.arg("cid")), blocks);
        byte[] data = blocks.get(cid);
        Reply.bytes(
                call,
                "application/vnd.ipld.raw",
                -1,
                call.download().block(blocks, cid, data, new ByteRange(0, data.length)));
    }

    private void stat(KuboCall call) throws IOException {
        try (BlockFetcher blocks = call.blocks(node)) {
            Cid cid = PathArgument.resolve(call.path(call.arg("cid")), blocks);
            Reply.single(call, PlainJson.object("Key", call.cids().of(cid), "Size", blocks.get(cid).length));
        }
    }

    private void put(KuboCall call) throws IOException {
        Address address = Address.of(call);
        CidText cids = call.cids();
        boolean pin = call.flag("pin", false);
        int limit = call.flag("allow-big-block", false) ? 2 * MAX_BLOCK_BYTES : MAX_BLOCK_BYTES;
        MultipartReader parts = call.parts("data");
        Reply.Values out = Reply.values(call);
        boolean any = false;
        try (Keep keep = node.blocks().keep()) {
            while (parts.next()) {
                any = true;
                byte[] data = KuboCall.content(parts.content(), limit);
                Cid cid = address.of(data);
                node.blocks().put(List.of(new Block(cid, data)), keep);
                if (pin) {
                    pins.pin(cid, "", call);
                }
                out.put(PlainJson.object("Key", cids.of(cid), "Size", data.length));
            }
        }
        if (!any) {
            throw new UsageException("file argument 'data' is required");
        }
        out.flush();
    }

    /** How a block that is put gets its address; a length of -1 is that of the function. */
    private record Address(long codec, long hash, int length, boolean v0) {
        static Address of(KuboCall call) {
            String format = call.option("format", "");
            String codec = call.option("cid-codec", "raw");
            boolean v0 = format.equals("v0");
            if (!format.isEmpty()) {
                if (!codec.equals("raw")) {
                    throw new KuboApiException(
                            "unable to use \"format\" (deprecated) and a custom \"cid-codec\" at the same time");
                }
                codec = v0 || format.equals("protobuf") ? "dag-pb" : format.equals("cbor") ? "dag-cbor" : format;
            }
            String hash = call.option("mhtype", "sha2-256");
            return new Address(KuboCodecs.code(codec), hashOf(hash), call.integer("mhlen", -1), v0);
        }

        Cid of(byte[] data) {
            Multihash sum = sum(data);
            if (v0 && (hash != Multihash.SHA2_256 || sum.digestSize() != 32)) {
                throw new KuboApiException("only sha2-256 of 32 bytes is allowed with CIDv0");
            }
            return v0 ? Cid.v0(sum) : Cid.v1(codec, sum);
        }

        private Multihash sum(byte[] data) {
            if (length < 0 || hash == Multihash.IDENTITY) {
                return accepted(Hashes.sum(hash, data));
            }
            Multihash sum;
            try {
                sum = accepted(Hashes.sum(hash, length, data));
            } catch (IllegalArgumentException e) {
                throw new KuboApiException("invalid cid: " + e.getMessage(), e);
            }
            if (length < MIN_DIGEST_BYTES) {
                throw new KuboApiException(
                        "digest too small: " + Hashes.name(hash).orElse("") + " digest got " + length
                                + " bytes, minimum " + MIN_DIGEST_BYTES);
            }
            return sum;
        }
    }

    /** Nobody could fetch a block under another one. */
    static Multihash accepted(Multihash sum) {
        if (!Hashes.isAccepted(sum.code())) {
            throw new KuboApiException("potentially insecure hash functions not allowed");
        }
        return sum;
    }

    static long hashOf(String name) {
        return Hashes.code(name).orElseThrow(() -> new KuboApiException("unrecognized multihash function: " + name));
    }

    private void remove(KuboCall call) throws IOException {
        boolean force = call.flag("force", false);
        boolean quiet = call.flag("quiet", false);
        CidText texts = call.cids();
        Reply.Values out = Reply.values(call);
        List<Cid> cids;
        try (BlockFetcher blocks = call.blocks(node)) {
            cids = PathArgument.resolve(call.paths(call.queryArgs("cid")), blocks);
        }
        for (Cid cid : cids) {
            Supplier<Map<String, @Nullable Object>> row = () -> PlainJson.object("Hash", texts.of(cid));
            if (!node.blocks().contains(cid)) {
                if (!force) {
                    out.put(PlainJson.object("Hash", texts.of(cid), "Error", "ipld: could not find " + cid));
                } else if (!quiet) {
                    out.put(row.get());
                }
                continue;
            }
            try {
                node.blocks().remove(cid);
                if (!quiet) {
                    out.put(row.get());
                }
            } catch (ClusterException pinned) {
                out.put(PlainJson.object("Hash", texts.of(cid), "Error", "pinned: " + pinned.getMessage()));
            }
        }
        out.flush();
    }
}
