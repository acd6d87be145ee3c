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
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** Wraps a third-party codec, so that its bugs fail one block with the codec's name instead of the calling thread. */
final class GuardedCodec implements BlockCodec {
    private final BlockCodec codec;
    private final long code;
    private final String name;

    GuardedCodec(BlockCodec codec) {
        this.codec = codec;
        code = codec.code();
        name = Objects.requireNonNull(codec.name(), "the name of the codec is null");
    }

    @Override
    public long code() {
        return code;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public @Nullable Object decode(byte[] block) {
        return guarded(() -> Optional.ofNullable(codec.decode(DataModel.checkSize(name, block))))
                .orElse(null);
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        return guarded(() -> Objects.requireNonNull(codec.encode(value), "encode returned null"));
    }

    @Override
    public List<Cid> links(byte[] block) {
        return guarded(() -> List.copyOf(codec.links(DataModel.checkSize(name, block))));
    }

    private <T> T guarded(Supplier<T> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException refused) {
            throw refused;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError bug) {
            throw new IllegalArgumentException("codec " + name + " failed: " + bug, bug);
        }
    }
}
