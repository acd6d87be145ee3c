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
package org.pinion.access.requests;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.state.PinCodec;

/**
 * The requests in the cluster records. The end of a request is a record of its own, so that no concurrent write undoes it, and so
 * that an ended request differs from one that has not arrived. Blocks; any thread.
 *
 * <pre>
 * requests       CID/user/version             the request
 * request-ends   CID's last byte/CID/version  u64 time in seconds | the request, for a restore, unless it was refused
 * </pre>
 */
final class RequestRecords {
    static final String TABLE = "requests";
    static final String ENDS = "request-ends";
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

    /** The ends are spread over this many prefixes, so that they can be read a part at a time. */
    static final int END_PARTS = 256;

    private static final int WRITES_AT_ONCE = 128;
    private static final HexFormat HEX = HexFormat.of();

    private final Part<ClusterRecords> records;
    private final Part<PinCodec> codec;
    private final InstantSource clock;

    /** The end of a request. */
    record End(String key, Cid cid, Instant time) {}

    /** A request that has ended, and can be restored. */
    record Ended(Request request, Instant time) {}

    RequestRecords(Parts parts, InstantSource clock) {
        records = parts.of(ClusterRecords.class);
        codec = parts.of(PinCodec.class);
        this.clock = clock;
    }

    /** A third-party consensus may have no records. */
    boolean isReadable() {
        return records.now() != null;
    }

    boolean isWritable() {
        ClusterRecords current = records.now();
        return current != null && current.unavailable().isEmpty();
    }

    /** Fails with the reason why this peer cannot write records, if there is one. */
    void checkWritable() {
        records.get().unavailable().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.UNAVAILABLE, reason);
        });
    }

    /** The requests for a CID that have not ended, oldest first. */
    List<Request> of(Cid cid) {
        return scan(Request.prefix(cid), leftover -> {});
    }

    /** The requests that a user has for a CID and can see, oldest first. */
    List<Request> of(Cid cid, String user) {
        return scan(Request.prefix(cid) + user + "/", leftover -> {}).stream()
                .filter(Request::isVisible)
                .toList();
    }

    private List<Request> scan(String prefix, Consumer<String> leftovers) {
        List<Request> found = new ArrayList<>();
        try (Cursor<ClusterRecord> all = records.get().scan(TABLE, prefix)) {
            for (ClusterRecord record = all.next(); record != null; record = all.next()) {
                Request request = Request.decode(record.value(), 0, codec.get());
                if (request != null && hasEnded(request.cid(), request.version())) {
                    leftovers.accept(record.key());
                } else if (request != null) {
                    found.add(request);
                }
            }
        }
        found.sort(Comparator.comparingLong(Request::created).thenComparingLong(Request::version));
        return found;
    }

    boolean hasEnded(Cid cid, long version) {
        return records.get().get(ENDS, endKey(cid, version)).isPresent();
    }

    /** Whether the request with a version, in hexadecimal, was refused. */
    boolean isRefused(Cid cid, String version) {
        try (Cursor<ClusterRecord> found = records.get()
                .scan(TABLE, Request.prefix(cid))
                .filter(record -> record.key().endsWith(version))) {
            ClusterRecord record = found.next();
            Request request = record == null ? null : Request.decode(record.value(), 0, codec.get());
            return request != null && !request.holdsPin();
        }
    }

    /** The request as it will be read, for example with its expiry in whole seconds. */
    Request normalize(Request request) {
        return Objects.requireNonNull(Request.decode(request.encode(codec.get()), 0, codec.get()));
    }

    void put(Request request) {
        await(List.of(records.get().put(TABLE, request.key(), request.encode(codec.get()))));
    }

    void end(List<Request> requests) {
        for (int from = 0; from < requests.size(); from += WRITES_AT_ONCE) {
            List<CompletionStage<Void>> writes = new ArrayList<>();
            for (Request request : requests.subList(from, Math.min(from + WRITES_AT_ONCE, requests.size()))) {
                byte[] kept = request.holdsPin() ? request.encode(codec.get()) : new byte[0];
                ClusterRecords target = records.get();
                writes.add(target.put(ENDS, endKey(request.cid(), request.version()), endValue(kept))
                        .thenCompose(ended -> target.delete(TABLE, request.key())));
            }
            await(writes);
        }
    }

    /** The ended requests for a CID, by version. */
    NavigableMap<Long, Ended> ended(Cid cid) {
        NavigableMap<Long, Ended> found = new TreeMap<>();
        try (Cursor<ClusterRecord> all = records.get().scan(ENDS, endPrefix(cid))) {
            for (ClusterRecord record = all.next(); record != null; record = all.next()) {
                Request request = Request.decode(record.value(), Long.BYTES, codec.get());
                if (request != null) {
                    found.put(request.version(), new Ended(request, timeOf(record)));
                }
            }
        }
        return found;
    }

    /** The ends in one of the {@link #END_PARTS}. */
    Cursor<End> ends(int part) {
        return records.get()
                .scan(ENDS, HEX.toHexDigits((byte) part) + "/")
                .map(record -> new End(record.key(), cidOfEnd(record.key()), timeOf(record)));
    }

    private static Instant timeOf(ClusterRecord end) {
        return Instant.ofEpochSecond(ByteBuffer.wrap(end.value()).getLong());
    }

    boolean hasEnds() {
        try (Cursor<ClusterRecord> all = records.get().scan(ENDS, "")) {
            return all.next() != null;
        }
    }

    /** As {@link #of(Cid)}, and deletes the records of ended requests that a crash or a concurrent write has left. */
    List<Request> tidy(Cid cid) {
        List<CompletionStage<Void>> deletions = new ArrayList<>();
        List<Request> found = scan(Request.prefix(cid), key -> {
            if (deletions.size() < WRITES_AT_ONCE) {
                deletions.add(records.get().delete(TABLE, key));
            }
        });
        await(deletions);
        return found;
    }

    /** Ends a request whose record is not here, in case its write still takes effect. */
    void cancel(Cid cid, long version) {
        if (!hasEnded(cid, version)) {
            await(List.of(records.get().put(ENDS, endKey(cid, version), endValue(new byte[0]))));
        }
    }

    private byte[] endValue(byte[] request) {
        return ByteBuffer.allocate(Long.BYTES + request.length)
                .putLong(clock.instant().getEpochSecond())
                .put(request)
                .array();
    }

    void forget(List<End> ends) {
        await(ends.stream().map(end -> records.get().delete(ENDS, end.key())).toList());
    }

    private static void await(List<CompletionStage<Void>> writes) {
        writes.forEach(write -> Waits.await(write, WRITE_TIMEOUT, "writing a pin request"));
    }

    static Cid cidOfEnd(String key) {
        return Request.cidOf(key.substring("00/".length()));
    }

    private static String endKey(Cid cid, long version) {
        return endPrefix(cid) + HEX.toHexDigits(version);
    }

    private static String endPrefix(Cid cid) {
        byte[] bytes = cid.bytes();
        return HEX.toHexDigits(bytes[bytes.length - 1]) + "/" + Request.prefix(cid);
    }
}
