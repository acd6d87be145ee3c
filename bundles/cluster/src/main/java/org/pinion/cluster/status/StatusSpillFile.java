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
package org.pinion.cluster.status;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;

/**
 * Statuses in a temporary file, read once in the order in which they were written. The file is deleted on close, or
 * when the process ends, and its format is private to this class. Not thread-safe.
 */
final class StatusSpillFile implements Cursor<PinInfo> {
    private final DataInputStream in;

    /** Writes the rows to a new file and opens it for reading. */
    StatusSpillFile(List<PinInfo> rows) throws IOException {
        Path file = Files.createTempFile("pinion-status", ".rows");
        try {
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
                for (PinInfo row : rows) {
                    out.writeBoolean(true);
                    write(out, row);
                }
                out.writeBoolean(false);
            }
            in = new DataInputStream(
                    new BufferedInputStream(Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE)));
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    @Override
    public @Nullable PinInfo next() {
        try {
            return in.readBoolean() ? read() : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(DataOutputStream out, PinInfo row) throws IOException {
        bytes(out, row.cid().bytes());
        text(out, row.name());
        bytes(out, row.peer().bytes());
        out.writeInt(row.allocations().size());
        for (PeerId peer : row.allocations()) {
            bytes(out, peer.bytes());
        }
        addresses(out, row.origins());
        time(out, row.created());
        out.writeInt(row.metadata().size());
        for (Map.Entry<String, String> entry : row.metadata().entrySet()) {
            text(out, entry.getKey());
            text(out, entry.getValue());
        }
        PeerPinStatus status = row.status();
        text(out, status.peername());
        PeerId ipfs = status.ipfsPeerId();
        bytes(out, ipfs == null ? new byte[0] : ipfs.bytes());
        addresses(out, status.ipfsAddresses());
        text(out, status.status().name());
        time(out, status.timestamp());
        text(out, status.error());
        out.writeInt(status.attemptCount());
        out.writeBoolean(status.priorityPin());
    }

    private static void bytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static void text(DataOutputStream out, String text) throws IOException {
        bytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void addresses(DataOutputStream out, List<Multiaddr> addresses) throws IOException {
        out.writeInt(addresses.size());
        for (Multiaddr address : addresses) {
            bytes(out, address.bytes());
        }
    }

    private static void time(DataOutputStream out, @Nullable Instant time) throws IOException {
        out.writeBoolean(time != null);
        if (time != null) {
            out.writeLong(time.getEpochSecond());
            out.writeInt(time.getNano());
        }
    }

    private PinInfo read() throws IOException {
        Cid cid = Cid.ofBytes(bytes());
        String name = text();
        PeerId peer = PeerId.ofBytes(bytes());
        List<PeerId> allocations = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            allocations.add(PeerId.ofBytes(bytes()));
        }
        List<Multiaddr> origins = addresses();
        Instant created = time();
        TreeMap<String, String> metadata = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            metadata.put(text(), text());
        }
        return new PinInfo(cid, name, peer, allocations, origins, created, metadata, status());
    }

    private PeerPinStatus status() throws IOException {
        String peername = text();
        byte[] ipfs = bytes();
        return new PeerPinStatus(
                peername,
                ipfs.length == 0 ? null : PeerId.ofBytes(ipfs),
                addresses(),
                TrackerStatus.valueOf(text()),
                time(),
                text(),
                in.readInt(),
                in.readBoolean());
    }

    private byte[] bytes() throws IOException {
        return in.readNBytes(in.readInt());
    }

    private String text() throws IOException {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    private List<Multiaddr> addresses() throws IOException {
        List<Multiaddr> addresses = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            addresses.add(Multiaddr.ofBytes(bytes()));
        }
        return addresses;
    }

    private @Nullable Instant time() throws IOException {
        return in.readBoolean() ? Instant.ofEpochSecond(in.readLong(), in.readInt()) : null;
    }
}
