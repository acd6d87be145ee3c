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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A Git object compressed with zlib, as in {@code .git/objects}. Kubo gives it a private-use code and no name, for
 * {@code dag put --input-codec=0x300078 --store-codec=git-raw --hash=sha1}, and only decodes it.
 */
final class LooseGitCodec implements BlockCodec {
    private final GitCodec git = new GitCodec();

    @Override
    public long code() {
        return 0x300000 + CodecRegistry.GIT_RAW;
    }

    @Override
    public String name() {
        return "0x300078";
    }

    @Override
    public Object decode(byte[] block) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(block))) {
            byte[] object = in.readNBytes(DataModel.MAX_BLOCK_BYTES + 1);
            if (object.length > DataModel.MAX_BLOCK_BYTES) {
                throw GitCodec.bad("it inflates to more than the limit of " + DataModel.MAX_BLOCK_BYTES + " bytes");
            }
            return git.decode(object);
        } catch (IOException e) {
            throw new IllegalArgumentException("bad compressed Git object: " + e.getMessage(), e);
        }
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        throw new IllegalArgumentException("codec " + name() + " is for input only; store Git objects as git-raw");
    }
}
