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
import org.pinion.spi.datastore.DurableFiles;

/**
 * Writes a file beside the one that it replaces when it is complete and on disk. In the place of the engine's own class of this
 * name, which replaces the good file also after a write that failed: on a full disk a peer so forgot whom it had voted for, and
 * could not start again.
 */
public final class AtomicFileOutputStream extends FilterOutputStream {
    /** Ends the name of a file that is not complete. */
    public static final String TMP_EXTENSION = ".tmp";

    private final File outFile;
    private final File tmpFile;
    private final FileOutputStream file;
    private boolean failed;
    private boolean closed;

    /** Where the new content of {@code outFile} is until it is complete. */
    public static File getTemporaryFile(File outFile) {
        return new File(outFile.getParentFile(), outFile.getName() + TMP_EXTENSION);
    }

    /** Begins the new content of a file. */
    public AtomicFileOutputStream(File outFile) throws IOException {
        this(outFile, getTemporaryFile(outFile));
    }

    /** As the other one, with the new content in {@code tmpFile} until it is complete. */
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

    /** Whether it was closed or given up. */
    public boolean isClosed() {
        return closed;
    }

    /** Replaces the file, if all was written; else that stays as it is. */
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
            // a vote counts only if the rename survives a power loss
            DurableFiles.rename(tmpFile.toPath(), outFile.toPath());
        }
    }

    /** Leaves the file as it is. */
    public void abort() {
        failed = true;
        try {
            close();
        } catch (IOException e) {
            // the next one begins the temporary file anew
        }
    }
}
