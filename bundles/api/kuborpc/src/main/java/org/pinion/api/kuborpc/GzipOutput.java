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
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;

/** A gzip stream with a level of compression. For one thread. */
final class GzipOutput extends GZIPOutputStream {
    private static final int BUFFER_BYTES = 16 << 10;

    /** @param level as for {@link java.util.zip.Deflater#setLevel} */
    GzipOutput(OutputStream out, int level) throws IOException {
        super(out, BUFFER_BYTES);
        def.setLevel(level);
    }

    /** Releases the compressor without writing the trailer, which would make the output of a failed copy look complete. */
    void release() {
        def.end();
    }
}
