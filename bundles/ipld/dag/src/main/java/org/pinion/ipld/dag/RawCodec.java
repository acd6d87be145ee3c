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

/** The raw codec: a block is its bytes and has no links. */
final class RawCodec implements BlockCodec {
    @Override
    public long code() {
        return Cid.RAW;
    }

    @Override
    public String name() {
        return "raw";
    }

    @Override
    public Object decode(byte[] block) {
        return block;
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        return DataModel.expect(byte[].class, value, "a raw block");
    }

    @Override
    public List<Cid> links(byte[] block) {
        return List.of();
    }
}
