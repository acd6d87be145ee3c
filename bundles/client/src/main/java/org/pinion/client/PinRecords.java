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
package org.pinion.client;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.Sized;

/** Reads pins, statuses and what was added. */
final class PinRecords {
    private PinRecords() {}

    static Pin pin(JsonIn in) throws IOException {
        return in.pin();
    }

    /** The fields that a response has only if sizes were requested. */
    private static final class SizeFields {
        private final Map<PeerId, FetchProgress> progress = new HashMap<>();
        private long bytes = -1;
        private boolean estimated;

        void read(JsonIn in, String field) throws IOException {
            switch (field) {
                case "size" -> bytes = in.isNull() ? -1 : in.number();
                case "size_estimated" -> estimated = in.bool();
                default -> {}
            }
        }

        <T> Sized<T> with(T item) {
            return new Sized<>(item, bytes < 0 ? null : new PinSize(bytes, estimated), progress);
        }
    }

    private record PeerEntry(PeerPinStatus status, @Nullable FetchProgress progress) {}

    static Sized<Pin> sizedPin(JsonIn in) throws IOException {
        SizeFields size = new SizeFields();
        return size.with(in.pin(field -> size.read(in, field)));
    }

    static Sized<GlobalPinInfo> sizedStatus(JsonIn in) throws IOException {
        SizeFields size = new SizeFields();
        return size.with(status(in, size));
    }

    static GlobalPinInfo status(JsonIn in) throws IOException {
        return status(in, new SizeFields());
    }

    private static GlobalPinInfo status(JsonIn in, SizeFields size) throws IOException {
        var it = new Object() {
            @Nullable
            Cid cid;

            String name = "";
            List<PeerId> allocations = List.of();
            List<Multiaddr> origins = List.of();

            @Nullable
            Instant created;

            SortedMap<String, String> metadata = new TreeMap<>();
            SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        };
        in.object(field -> {
            switch (field) {
                case "cid" -> it.cid = in.cid();
                case "name" -> it.name = in.text();
                case "allocations" -> it.allocations = in.peers();
                case "origins" -> it.origins = in.addresses();
                case "created" -> it.created = in.time();
                case "metadata" -> it.metadata = in.texts();
                case "peer_map" ->
                    in.byPeer(() -> peerStatus(in)).forEach((peer, entry) -> {
                        it.peers.put(peer, entry.status());
                        if (entry.progress() != null) {
                            size.progress.put(peer, entry.progress());
                        }
                    });
                default -> size.read(in, field);
            }
        });
        return new GlobalPinInfo(
                ApiRecords.required(it.cid, "the status' CID"),
                it.name,
                it.allocations,
                it.origins,
                it.created,
                it.metadata,
                it.peers);
    }

    private static PeerEntry peerStatus(JsonIn in) throws IOException {
        var it = new Object() {
            String name = "";

            @Nullable
            PeerId ipfs;

            List<Multiaddr> addresses = List.of();
            TrackerStatus status = TrackerStatus.UNDEFINED;

            @Nullable
            Instant timestamp;

            String error = "";
            int attempts;
            boolean priority;
            long fetched = -1;
            long total;
        };
        in.object(field -> {
            switch (field) {
                case "peername" -> it.name = in.text();
                case "ipfs_peer_id" -> it.ipfs = in.peer();
                case "ipfs_peer_addresses" -> it.addresses = in.addresses();
                case "status" -> it.status = TrackerStatus.ofText(in.text());
                case "timestamp" -> it.timestamp = in.time();
                case "error" -> it.error = in.text();
                case "attempt_count" -> it.attempts = (int) in.number();
                case "priority_pin" -> it.priority = in.bool();
                case "fetched_bytes" -> it.fetched = in.number();
                case "total_bytes" -> it.total = in.number();
                default -> {}
            }
        });
        PeerPinStatus status = new PeerPinStatus(
                it.name, it.ipfs, it.addresses, it.status, it.timestamp, it.error, it.attempts, it.priority);
        return new PeerEntry(status, it.fetched < 0 ? null : new FetchProgress(it.fetched, it.total));
    }

    static AddOutput.Added added(JsonIn in) throws IOException {
        return added(in, field -> {});
    }

    static AddOutput.Added added(JsonIn in, JsonIn.Field others) throws IOException {
        var it = new Object() {
            String name = "";

            @Nullable
            Cid cid;

            long bytes;
            long size;
            List<PeerId> allocations = List.of();
        };
        in.object(field -> {
            switch (field) {
                case "name" -> it.name = in.text();
                case "cid" -> it.cid = in.cid();
                case "bytes" -> it.bytes = in.number();
                case "size" -> it.size = in.number();
                case "allocations" -> it.allocations = in.peers();
                default -> others.read(field);
            }
        });
        return new AddOutput.Added(it.name, it.cid, it.bytes, it.size, it.allocations);
    }
}
