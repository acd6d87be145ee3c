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
package org.apache.ratis.util;

import java.io.File;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Writes a temporary file and renames it over the target once it is complete and durable. This replaces the Ratis class
 * of the same name, which renames even after a failed write: on a full disk a peer then lost its vote and could not
 * restart.
 */
public final class AtomicFileOutputStream extends FilterOutputStream {
    /** The suffix of an incomplete file. */
    public static final String TMP_EXTENSION = ".tmp";

    private final File outFile;
    private final File tmpFile;
    private final FileOutputStream file;
    private boolean failed;
    private boolean closed;

    /** Returns the file that holds the new content of {@code outFile} until it is complete. */
    public static File getTemporaryFile(File outFile) {
        return new File(outFile.getParentFile(), outFile.getName() + TMP_EXTENSION);
    }

    /** Starts writing the new content of a file. */
    public AtomicFileOutputStream(File outFile) throws IOException {
        this(outFile, getTemporaryFile(outFile));
    }

    /** Starts writing the new content of a file, using {@code tmpFile} until it is complete. */
    public AtomicFileOutputStream(File outFile, File tmpFile) throws IOException {
        this(outFile, tmpFile, new FileOutputStream(tmpFile));
    }

    private AtomicFileOutputStream(File outFile, File tmpFile, FileOutputStream file) {
        super(file);
        this.outFile = outFile;
        this.tmpFile = tmpFile;
        this.file = file;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] b, int off, int len) throws IOException {
        try {
            file.write(b, off, len);
        } catch (IOException e) {
            failed = true;
            throw e;
        }
    }

    /** Returns true if the stream was closed or aborted. */
    public boolean isClosed() {
        return closed;
    }

    /** Replaces the target if every write succeeded; otherwise the target is left unchanged. */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (file) {
            if (!failed) {
                file.getFD().sync();
            }
        } catch (IOException e) {
            Files.deleteIfExists(tmpFile.toPath());
            throw e;
        }
        if (failed) {
            Files.deleteIfExists(tmpFile.toPath());
        } else {
            // A vote is durable only if the rename survives a power loss.
            DurableFiles.rename(tmpFile.toPath(), outFile.toPath());
        }
    }

    /** Leaves the target unchanged. */
    public void abort() {
        failed = true;
        try {
            close();
        } catch (IOException e) {
            // The next write overwrites the temporary file.
        }
    }
}
