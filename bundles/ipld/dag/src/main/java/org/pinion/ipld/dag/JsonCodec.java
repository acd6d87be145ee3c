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

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * The codecs dag-json and json, with the bytes that Kubo writes. Plain json has neither links nor bytes.
 *
 * @spec https://ipld.io/specs/codecs/dag-json/spec/ DAG-JSON
 */
final class JsonCodec implements BlockCodec {
    private final boolean dag;

    JsonCodec(boolean dag) {
        this.dag = dag;
    }

    @Override
    public long code() {
        return dag ? CodecRegistry.DAG_JSON : CodecRegistry.JSON;
    }

    @Override
    public String name() {
        return dag ? "dag-json" : "json";
    }

    @Override
    public @Nullable Object decode(byte[] block) {
        return JsonReader.read(DataModel.checkSize(name(), block), dag);
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        return JsonWriter.write(value, dag);
    }

    @Override
    public List<Cid> links(byte[] block) {
        return dag ? JsonReader.links(DataModel.checkSize(name(), block)) : List.of();
    }
}
