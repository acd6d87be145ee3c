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

/**
 * Writes and reads the JSON of a block lookup with the streaming API. Every large add begins with a lookup, and loading Jackson's
 * databind for it would delay the first byte of the upload.
 */
final class BlockLookupJson {
    private BlockLookupJson() {}

    static byte[] write(BlockLookup request) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = GoJson.compact(bytes)) {
            out.writeStartObject();
            out.writeStringField("upload", request.upload());
            writeTexts(out, "peers", request.peers());
            writeTexts(out, "blocks", request.blocks());
            Boolean verify = request.verify();
            if (verify != null) {
                out.writeBooleanField("verify", verify);
            }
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

    static FoundBlocks read(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        var blocks = fields.list("blocks", () -> result(in));
        var peers = fields.list("peers", () -> holder(in));
        var repeatable = fields.number("repeatable_leaves");
        fields.read();
        return new FoundBlocks(blocks.get(), peers.get(), repeatable.get().intValue());
    }

    private static FoundBlocks.Result result(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        var present = fields.bool("present");
        // Without its links, a block would pass for a complete DAG.
        Supplier<@Nullable List<Cid>> links =
                fields.optional("links", () -> in.isNull() ? null : in.list(() -> required(in.cid(), "blocks")));
        fields.read();
        return new FoundBlocks.Result(present.get(), required(links.get(), "blocks"));
    }

    private static FoundBlocks.Holder holder(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> peer = fields.optional("peer", in::peer);
        var blocks = fields.number("blocks");
        fields.read();
        return new FoundBlocks.Holder(
                required(peer.get(), "peers"), blocks.get().intValue());
    }

    private static <T> T required(@Nullable T value, String field) throws IOException {
        if (value == null) {
            throw new IOException("the field " + field + " is missing or invalid");
        }
        return value;
    }
}
