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
package org.pinion.api.content;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.pinion.common.BulkInputStream;
import org.pinion.common.http.ByteRange;
import org.pinion.spi.exec.Reservation;

/** A range of a file. Closing it ends the read and returns its memory. For one thread at a time. */
final class FileRangeStream extends BulkInputStream {
    private final ContentRead read;
    private final Reservation memory;
    private final InputStream content;
    private long remaining;
    private boolean isClosed;

    FileRangeStream(ContentRead read, ByteRange range, Reservation memory) throws IOException {
        this.read = read;
        this.memory = memory;
        content = read.files().open(read.cid(), range.first());
        remaining = range.length();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (isClosed) {
            throw new IOException("the stream of " + read.cid() + " is closed or has failed; open the file again");
        }
        if (length == 0 || remaining == 0) {
            return length == 0 ? 0 : -1;
        }
        try {
            int count = content.read(target, offset, (int) Math.min(length, remaining));
            if (count < 0) {
                throw new EOFException(read.cid() + " is shorter than its root states");
            }
            remaining -= count;
            return count;
        } catch (IOException | RuntimeException failure) {
            // A further read could continue behind the missing block.
            close();
            throw ContentRead.translate(failure);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        read.close();
        memory.close();
    }
}
