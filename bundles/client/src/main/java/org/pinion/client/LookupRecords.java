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
package org.pinion.client;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.GoJson;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;

/** The JSON of block lookups. It spares every upload of ipfs-cluster-ctl the start of the reflective mapper of documents. */
final class LookupRecords {
    private LookupRecords() {}

    static byte[] request(BlockLookup lookup) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = GoJson.compact(bytes)) {
            out.writeStartObject();
            out.writeStringField("upload", lookup.upload());
            writeTexts(out, "peers", lookup.peers());
            writeTexts(out, "blocks", lookup.blocks());
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void writeTexts(JsonGenerator out, String key, List<?> values) throws IOException {
        out.writeArrayFieldStart(key);
        for (Object value : values) {
            out.writeString(value.toString());
        }
        out.writeEndArray();
    }

    static FoundBlocks response(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<List<FoundBlocks.Result>> blocks = fields.list("blocks", () -> result(in));
        Supplier<List<FoundBlocks.Holder>> peers = fields.list("peers", () -> holder(in));
        fields.read();
        return new FoundBlocks(blocks.get(), peers.get());
    }

    private static FoundBlocks.Result result(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<Boolean> present = fields.bool("present");
        Supplier<List<Cid>> links = fields.list("links", in::cid);
        fields.read();
        return new FoundBlocks.Result(present.get(), links.get());
    }

    private static FoundBlocks.Holder holder(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> peer = fields.optional("peer", in::peer);
        Supplier<Long> blocks = fields.number("blocks");
        fields.read();
        return new FoundBlocks.Holder(
                ApiRecords.required(peer.get(), "a peer"), blocks.get().intValue());
    }
}
