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
package org.pinion.client.catalogue;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ContentCalls;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;

/**
 * Downloads a DAG as a CAR. It walks the DAG itself, so every block is verified and none can be left out. The blocks come
 * first from the file of an earlier run, and then from the peer: whenever the current archive ends or breaks, that of the
 * next needed block is requested. For one thread.
 */
final class CarDownload implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final ContentCalls content;
    private final TransferProgress progress;
    private @Nullable InputStream source;
    private @Nullable CarReader archive;

    /** Whether the blocks still come from the earlier run. */
    private boolean replaying;

    private CarDownload(ContentCalls content, TransferProgress progress) {
        this.content = content;
        this.progress = progress;
    }

    /** After a failure, the output ends in a way that CAR readers reject. */
    static void toStream(ContentCalls content, Cid root, OutputStream target, TransferProgress progress)
            throws IOException {
        OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES);
        CarWriter car = new CarWriter(out, List.of(root));
        try (CarDownload download = new CarDownload(content, progress)) {
            download.walk(root, car);
        } catch (IOException | RuntimeException failure) {
            car.abort(failure);
            throw failure;
        } finally {
            out.flush();
        }
    }

    /** Creates the file, or continues it behind its last intact block. */
    static void toFile(ContentCalls content, Cid root, Path path, TransferProgress progress) throws IOException {
        BasicFileAttributes earlier = DownloadTarget.attributes(path);
        if (earlier != null && !earlier.isRegularFile()) {
            throw new IOException(path + " is not a part of this download; remove it");
        }
        try (FileChannel file = FileChannel.open(
                        path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                CarDownload download = new CarDownload(content, progress)) {
            if (earlier != null) {
                download.replay(path, root);
            }
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
            try {
                download.walk(root, new CarWriter(download.skipWhileReplaying(file, out), List.of(root)));
            } finally {
                out.flush();
            }
            file.truncate(file.position());
        }
    }

    private void replay(Path path, Cid root) throws IOException {
        source = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS);
        try {
            archive = new CarReader(new BufferedInputStream(source, BUFFER_BYTES));
            replaying = archive.roots().equals(List.of(root));
        } catch (IOException truncatedHeader) {
            replaying = false;
        }
        if (!replaying) {
            close();
        }
    }

    /** What is replayed is in the file already, so writing it only advances the position. */
    private OutputStream skipWhileReplaying(FileChannel file, OutputStream out) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] data, int offset, int length) throws IOException {
                if (replaying) {
                    file.position(file.position() + length);
                } else {
                    out.write(data, offset, length);
                }
            }
        };
    }

    private void walk(Cid root, CarWriter car) throws IOException {
        try {
            new DagWalker(this::block).walk(root, (cid, data) -> {
                car.write(new Block(cid, data));
                if (replaying) {
                    progress.addResumed(data.length);
                } else {
                    progress.addReceived(data.length);
                }
            });
        } catch (DagWalkException unverifiable) {
            throw new IOException(
                    unverifiable.getMessage() + "; GET /content/car sends the archive without this check",
                    unverifiable);
        }
    }

    private byte[] block(Cid cid) throws IOException {
        byte[] data = nextFromArchive(cid);
        if (data != null) {
            return data;
        }
        close();
        replaying = false;
        source = content.car(cid.toString());
        archive = new CarReader(new BufferedInputStream(source, BUFFER_BYTES));
        Block first = archive.next();
        if (first == null || !first.cid().equals(cid)) {
            throw new IOException("the peer's archive of " + cid + " does not begin with that block");
        }
        return first.data();
    }

    /** Returns null if the archive has ended or is broken; requesting the block again then shows the reason. */
    private byte @Nullable [] nextFromArchive(Cid cid) {
        if (archive == null) {
            return null;
        }
        try {
            // The archive of a part of the DAG repeats the blocks that it shares with earlier parts.
            for (Block block = archive.next(); block != null; block = replaying ? null : archive.next()) {
                if (block.cid().equals(cid)) {
                    return block.data();
                }
            }
        } catch (IOException damaged) {
            return null;
        } catch (ApiException broken) {
            if (broken.getCause() instanceof SocketTimeoutException) {
                throw broken;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        archive = null;
        if (source != null) {
            source.close();
            source = null;
        }
    }
}
