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
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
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

    /** A change writes at most the largest request twice, with its keys. */
    private static final int SPARE_BYTES = 128 << 10;

    private static final int WRITES_AT_ONCE = 128;
    private static final HexFormat HEX = HexFormat.of();

    /** An unreadable end still ends its request, by its key, and is neither restored nor deleted. */
    private static final Table<End> ENDS = Table.of("request-ends", RowCodec.of(End::encode, End::decode))
            .withPolicy(new TablePolicy(TablePolicy.Restore.REPLACE, true))
            .skipUnreadable();

    private final TableRows<Request> requests;
    private final TableRows<End> ends;
    private final UnpinRecords unpins;
    private final Commits commits;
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
        unpins = new UnpinRecords(parts);
        commits = new Commits(parts);
    }

    UnpinRecords unpins() {
        return unpins;
    }

    TableRows<Request> requests() {
        return requests;
    }

    TableRows<End> ends() {
        return ends;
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

    /** The record of a request, even if that has ended. */
    Optional<Request> stored(Cid cid, long version) {
        String suffix = HEX.toHexDigits(version);
        return requests.keys(Request.prefix(cid)).filter(key -> key.endsWith(suffix)).take(1).stream()
                .findFirst()
                .flatMap(requests::get);
    }

    /** The request as it will be read, for example with its expiry in whole seconds. */
    Request normalize(Request request) {
        return decode(request.encode(codec.get()));
    }

    void put(Request request) {
        await(List.of(requests.putAsync(request.key(), request)));
    }

    /** Ends requests without waiting for other peers, which a plain pin or unpin does not do either. */
    void end(List<Request> ending) {
        end(ending, null);
    }

    /** As {@link #end(List)}. A note is committed with each end, so that no crash leaves an unpin that cannot be undone. */
    void end(List<Request> ending, UnpinRecords.@Nullable Row note) {
        Instant now = clock.instant();
        commit(
                ending,
                (commit, request) -> {
                    if (note != null) {
                        unpins.put(commit, request.user(), note);
                    }
                    end(commit, request, now);
                },
                RecordCommit.Durability.LOCAL);
    }

    /** Commits a change of each request, all at once unless they exceed the limits of a commit. */
    void commit(List<Request> changed, BiConsumer<Commit, Request> change, RecordCommit.Durability durability) {
        for (Iterator<Request> left = changed.iterator(); left.hasNext(); ) {
            Commit commit = commits.begin();
            while (left.hasNext()
                    && commit.size() < RecordCommit.MAX_WRITES / 2
                    && commit.bytes() + SPARE_BYTES <= RecordCommit.MAX_BYTES) {
                change.accept(commit, left.next());
            }
            send(commit, durability);
        }
    }

    private static void send(Commit commit, RecordCommit.Durability durability) {
        if (Waits.await(commit.commitAsync(durability), WRITE_TIMEOUT, "writing a pin request")
                == RecordCommit.Outcome.REJECTED) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the pin request is being changed at another peer; try again");
        }
    }

    /** Adds the end of a request and the deletion of its record to a commit. */
    void end(Commit commit, Request request, Instant time) {
        putEnd(
                commit,
                request.cid(),
                request.version(),
                time,
                request.holdsPin() ? request.encode(codec.get()) : new byte[0]);
        commit.delete(requests, request.key());
    }

    /** Ends a request that was never acknowledged, so that it cannot be restored. Its record need not be here yet. */
    void fail(String key) {
        Commit commit = commits.begin();
        Cid cid = Request.cidOf(key);
        cancel(commit, cid, Request.versionOf(key), clock.instant());
        send(commit.delete(requests, key), RecordCommit.Durability.LOCAL);
    }

    /** Adds the end of a request without its terms to a commit, in case its write still takes effect. */
    void cancel(Commit commit, Cid cid, long version, Instant time) {
        if (!hasEnded(cid, version)) {
            putEnd(commit, cid, version, time, new byte[0]);
        }
    }

    private void putEnd(Commit commit, Cid cid, long version, Instant time, byte[] request) {
        String key = endKey(cid, version);
        commit.put(ends, key, new End(key, cid, time, request));
    }

    /** The end of a request, if it is readable. */
    Optional<End> end(Cid cid, long version) {
        return ends.get(endKey(cid, version));
    }

    /** An ended request, if it can be restored. */
    Optional<Request> ended(Cid cid, long version) {
        return end(cid, version).flatMap(this::requestOf);
    }

    /** The request that an end has kept for a restore. */
    Optional<Request> requestOf(End end) {
        return Optional.ofNullable(Request.decode(end.request(), 0, codec.get()))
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

    /** The ends of a CID from a version on. */
    Cursor<End> ends(Cid cid, long fromVersion) {
        return ends.entries(endPrefix(cid), endKey(cid, fromVersion)).map(Map.Entry::getValue);
    }

    /** As {@link #of(Cid)}, and deletes the records of ended requests that a concurrent write or a restore has left. */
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

    /** Adds the deletion of an end, and of the note that lists it, to a commit. */
    void forget(Commit commit, End end) {
        requestOf(end).ifPresent(request -> unpins.forget(commit, request));
        commit.delete(ends, end.key());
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
