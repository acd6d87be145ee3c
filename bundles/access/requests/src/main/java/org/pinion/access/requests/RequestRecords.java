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
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.state.PinCodec;
import org.pinion.toolkit.job.Dormant;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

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
    /** The requests as they are stored, which the index copies and compares without decoding them. */
    static final Table<byte[]> ENCODED =
            Table.of("requests", RowCodec.<byte[]>of(value -> value, (key, value) -> value));

    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

    /** The ends are spread over this many prefixes, so that they can be read a part at a time. */
    static final int END_PARTS = 256;

    private static final int WRITES_AT_ONCE = 128;
    private static final HexFormat HEX = HexFormat.of();

    /** An unreadable end still ends its request, by its key, and is neither restored nor deleted. */
    private static final Table<End> ENDS = Table.of("request-ends", RowCodec.of(End::encode, End::decode))
            .withPolicy(new TablePolicy(TablePolicy.Restore.REPLACE, true))
            .skipUnreadable();

    private final TableRows<Request> requests;
    private final TableRows<End> ends;
    private final Dormant<UnpinRecords> unpins;
    private final Part<PinCodec> codec;
    private final InstantSource clock;

    /** The end of a request, with the encoded request if it can be restored. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record End(String key, Cid cid, Instant time, byte[] request) {
        private byte[] encode() {
            return ByteBuffer.allocate(Long.BYTES + request.length)
                    .putLong(time.getEpochSecond())
                    .put(request)
                    .array();
        }

        private static End decode(String key, byte[] value) {
            Instant time = Instant.ofEpochSecond(ByteBuffer.wrap(value).getLong());
            return new End(key, cidOfEnd(key), time, Arrays.copyOfRange(value, Long.BYTES, value.length));
        }
    }

    /** A request that has ended, and can be restored. */
    record Ended(Request request, Instant time) {}

    RequestRecords(Parts parts, InstantSource clock) {
        codec = parts.of(PinCodec.class);
        this.clock = clock;
        // A pin treats an unreadable request like one that has not arrived, and stays.
        requests = Table.of(
                        ENCODED.name(),
                        RowCodec.<Request>of(request -> request.encode(codec.get()), (key, value) -> decode(value)))
                .skipUnreadable()
                .open(parts);
        ends = ENDS.open(parts);
        unpins = new Dormant<>(() -> new UnpinRecords(parts));
    }

    UnpinRecords unpins() {
        return unpins.get();
    }

    private Request decode(byte[] value) {
        return Objects.requireNonNull(Request.decode(value, 0, codec.get()));
    }

    Part<?> storage() {
        return requests.storage();
    }

    /** Reports the keys of changed requests and the CIDs of changed ends, as {@link TableRows#listen} does. */
    void listen(Consumer<String> changed, Runnable reordered, Consumer<Cid> ended) {
        requests.listen(changed, reordered);
        ends.listen(key -> ended.accept(cidOfEnd(key)));
    }

    /** A third-party consensus may have no records. */
    boolean isReadable() {
        return requests.isReadable();
    }

    boolean isWritable() {
        return requests.unwritable().isEmpty();
    }

    /** Fails with the reason why this peer cannot write records, if there is one. */
    void checkWritable() {
        requests.unwritable().ifPresent(reason -> {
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
        requests.entries(prefix).forEach(row -> {
            Request request = row.getValue();
            if (hasEnded(request.cid(), request.version())) {
                leftovers.accept(row.getKey());
            } else {
                found.add(request);
            }
        });
        found.sort(Comparator.comparingLong(Request::created).thenComparingLong(Request::version));
        return found;
    }

    boolean hasEnded(Cid cid, long version) {
        return ends.contains(endKey(cid, version));
    }

    /** Whether the request with a version, in hexadecimal, was refused. */
    boolean isRefused(Cid cid, String version) {
        return requests.keys(Request.prefix(cid)).filter(key -> key.endsWith(version)).take(1).stream()
                .flatMap(key -> requests.get(key).stream())
                .anyMatch(request -> !request.holdsPin());
    }

    /** The request as it will be read, for example with its expiry in whole seconds. */
    Request normalize(Request request) {
        return decode(request.encode(codec.get()));
    }

    void put(Request request) {
        await(List.of(requests.putAsync(request.key(), request)));
    }

    void end(List<Request> ending) {
        for (int from = 0; from < ending.size(); from += WRITES_AT_ONCE) {
            List<CompletionStage<Void>> writes = new ArrayList<>();
            for (Request request : ending.subList(from, Math.min(from + WRITES_AT_ONCE, ending.size()))) {
                byte[] kept = request.holdsPin() ? request.encode(codec.get()) : new byte[0];
                writes.add(putEnd(request.cid(), request.version(), kept)
                        .thenCompose(ended -> requests.deleteAsync(request.key())));
            }
            await(writes);
        }
    }

    /** The ended requests for a CID, by version. */
    NavigableMap<Long, Ended> ended(Cid cid) {
        NavigableMap<Long, Ended> found = new TreeMap<>();
        ends(cid).forEach(end -> {
            Request request = Request.decode(end.request(), 0, codec.get());
            if (request != null) {
                found.put(request.version(), new Ended(request, end.time()));
            }
        });
        return found;
    }

    /** An ended request, if it can be restored. */
    Optional<Request> ended(Cid cid, long version) {
        return endedAt(endKey(cid, version));
    }

    private Optional<Request> endedAt(String endKey) {
        return ends.get(endKey)
                .map(end -> Request.decode(end.request(), 0, codec.get()))
                .filter(Request::holdsPin);
    }

    /** The version that restores an ended request. Every peer derives the same one, so that concurrent restores make one request. */
    Request successor(Request ended) {
        long version = ended.version() + 1;
        while (hasEnded(ended.cid(), version)) {
            version++;
        }
        return ended.withVersion(version);
    }

    /** The ends in one of the {@link #END_PARTS}. */
    Cursor<End> ends(int part) {
        return ends.scan(HEX.toHexDigits((byte) part) + "/");
    }

    Cursor<End> ends(Cid cid) {
        return ends.scan(endPrefix(cid));
    }

    /** The CID of a changed request or end; empty for any other record. */
    static Optional<Cid> cidOf(RecordChanges.Change change) {
        try {
            if (change.table().equals(ENCODED.name())) {
                return Optional.of(Request.cidOf(change.key()));
            }
            return change.table().equals(ENDS.name()) ? Optional.of(cidOfEnd(change.key())) : Optional.empty();
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformedKey) {
            return Optional.empty();
        }
    }

    boolean hasEnds() {
        return !ends.isEmpty();
    }

    /** As {@link #of(Cid)}, and deletes the records of ended requests that a crash or a concurrent write has left. */
    List<Request> tidy(Cid cid) {
        List<CompletionStage<Void>> deletions = new ArrayList<>();
        List<Request> found = scan(Request.prefix(cid), key -> {
            if (deletions.size() < WRITES_AT_ONCE) {
                deletions.add(requests.deleteAsync(key));
            }
        });
        await(deletions);
        return found;
    }

    /** Ends a request whose record is not here, in case its write still takes effect. */
    void cancel(Cid cid, long version) {
        if (!hasEnded(cid, version)) {
            await(List.of(putEnd(cid, version, new byte[0])));
        }
    }

    private CompletionStage<Void> putEnd(Cid cid, long version, byte[] request) {
        String key = endKey(cid, version);
        return ends.putAsync(key, new End(key, cid, clock.instant(), request));
    }

    void forget(List<String> endKeys) {
        await(endKeys.stream()
                .flatMap(key -> endedAt(key).flatMap(unpins()::forget).stream())
                .toList());
        await(endKeys.stream().map(ends::deleteAsync).toList());
    }

    private static void await(List<CompletionStage<Void>> writes) {
        writes.forEach(write -> Waits.await(write, WRITE_TIMEOUT, "writing a pin request"));
    }

    private static Cid cidOfEnd(String key) {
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
