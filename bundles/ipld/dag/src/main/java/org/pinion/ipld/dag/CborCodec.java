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
 * The codecs dag-cbor and cbor. Plain cbor has no links and keeps the order of map keys. Both accept what Kubo pins,
 * which is more than {@link DagCbor} does: tags that are no links are ignored, and floats may be NaN or infinite.
 */
final class CborCodec implements BlockCodec {
    private final boolean dag;

    CborCodec(boolean dag) {
        this.dag = dag;
    }

    @Override
    public long code() {
        return dag ? Cid.DAG_CBOR : CodecRegistry.CBOR;
    }

    @Override
    public String name() {
        return dag ? "dag-cbor" : "cbor";
    }

    @Override
    public @Nullable Object decode(byte[] block) {
        return reader(block).limited().document();
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        return CborWriter.write(value, dag);
    }

    @Override
    public List<Cid> links(byte[] block) {
        return dag ? reader(block).links() : List.of();
    }

    private CborReader reader(byte[] block) {
        return new CborReader(
                DataModel.checkSize(name(), block), dag ? CborReader.Dialect.LENIENT : CborReader.Dialect.PLAIN);
    }
}
