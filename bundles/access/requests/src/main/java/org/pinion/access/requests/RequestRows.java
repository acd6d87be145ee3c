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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinCodec;

/**
 * This peer's index of the requests, in the datastore. The size in a row is the one that this peer has learned since the record was written. Blocks;
 * any thread reads, and {@link RequestIndexer} writes.
 */
final class RequestRows {
    static final Column<String, byte[]> ALL = Column.derived(
            Space.META,
            "requests/k",
            ColumnCodec.TEXT.describedAs("key"),
            ColumnCodec.BYTES.describedAs("i64 size, the value of the record"),
            "all requests");

    static final Column<String, byte[]> UNFINISHED = Column.derived(
            Space.META,
            "requests/f",
            ColumnCodec.TEXT.describedAs("user, 0, key"),
            ColumnCodec.EMPTY,
            "the requests that only count as unfinished");

    static final Column<String, byte[]> UNDECIDED = Column.derived(
            Space.META,
            "requests/p",
            ColumnCodec.TEXT.describedAs("user, 0, key"),
            ColumnCodec.EMPTY,
            "the requests that are checked or released once a size is known");

    private static final Column<String, byte[]> BY_TIME = Column.derived(
            Space.META,
            "requests/t",
            ColumnCodec.TEXT.describedAs("user, 0, inverted time and version in hex"),
            ColumnCodec.BYTES.describedAs("i64 size, the value of the record"),
            "a user's requests, the newest first");

    private static final Column<String, byte[]> BY_USER = Column.derived(
            Space.META,
            "requests/c",
            ColumnCodec.TEXT.describedAs("user, 0, key"),
            ColumnCodec.EMPTY,
            "a user's requests by CID");

    private static final Column<String, byte[]> CONCURRENT = Column.derived(
            Space.META,
            "requests/d",
            ColumnCodec.TEXT.describedAs("user, 0, the start of their keys"),
            ColumnCodec.EMPTY,
            "a user has several requests for a CID that count as one");

    private static final Column<String, byte[]> OPEN_WRITES = Column.source(
            Space.META,
            "requests/i",
            ColumnCodec.TEXT.describedAs("key"),
            ColumnCodec.BYTES.describedAs("empty, or 1 if the caller got an error"),
            "a request was written here, but is perhaps not pinned yet");

    private static final Column<String, byte[]> SUMS = Column.derived(
            Space.META,
            "requests/u",
            ColumnCodec.TEXT.describedAs("user"),
            ColumnCodec.BYTES.describedAs("4 u64, as in Usage"),
            "the sum of the usages of a user's requests");

    /** A user's further CIDs with concurrent requests count once for each request. */
    private static final int MAX_CONCURRENT = 1_000;

    private static final int PAGE = 500;
    private static final byte[] FAILED = {1};

    private final Part<Datastore> store;
    private final Part<PinCodec> codec;

    /**
     * A request at its place in a list.
     *
     * @param position where to continue behind it
     */
    record Listed(Request request, String position) {}

    RequestRows(Parts parts) {
        store = parts.of(Datastore.class);
        codec = parts.of(PinCodec.class);
    }

    @Nullable
    Request get(String key) {
        byte[] row = ALL.get(store.get(), key);
        return row == null ? null : decode(row);
    }

    private @Nullable Request decode(byte[] row) {
        Request request = Request.decode(row, Long.BYTES, codec.get());
        return request == null ? null : request.withSize(ByteBuffer.wrap(row).getLong());
    }

    /** A record as it was indexed, or null. */
    byte @Nullable [] record(String key) {
        byte[] row = ALL.get(store.get(), key);
        return row == null ? null : Arrays.copyOfRange(row, Long.BYTES, row.length);
    }

    /** The records as they were indexed, in the order of their keys. */
    Cursor<Map.Entry<String, byte[]>> records() {
        return scan(ALL, "", "")
                .map(row -> Map.entry(row.key(), Arrays.copyOfRange(row.value(), Long.BYTES, row.value().length)));
    }

    boolean isEmpty() {
        return ALL.isEmpty(store.get());
    }

    /** A user's requests that were created before a time in nanoseconds, newest first. */
    Cursor<Request> newestFirst(String user, long before) {
        return present(scan(BY_TIME, user + "\0", hex(~(before - 1))), row -> decode(row.value()))
                .filter(Request::isVisible);
    }

    /** A user's requests in the order of their CIDs, from behind one of them. */
    Cursor<Request> byCid(String user, @Nullable Cid after) {
        String prefix = user + "\0";
        // No user's name has a character above the tilde.
        return present(
                        scan(BY_USER, prefix, after == null ? "" : Request.prefix(after) + "\177"),
                        row -> get(row.key().substring(prefix.length())))
                .filter(Request::isVisible);
    }

    /** All requests of a user, or of everybody if that is null, in the order of their CIDs. The cursor holds no snapshot. */
    Cursor<Request> paged(@Nullable String user) {
        Column<String, byte[]> list = user == null ? ALL : BY_USER;
        String prefix = user == null ? "" : user + "\0";
        return Cursors.paged(last -> present(
                        scan(
                                list,
                                prefix,
                                last.map(request -> request.key() + "\0").orElse("")),
                        this::listed)
                .map(Listed::request)
                .take(PAGE));
    }

    /** The requests of {@link #ALL}, {@link #UNFINISHED} or {@link #UNDECIDED}, from behind a position or from the start. */
    Cursor<Listed> list(Column<String, byte[]> list, @Nullable String after) {
        return present(scan(list, "", after == null ? "" : after + "\0"), this::listed);
    }

    /** Up to {@code limit} of a user's requests in {@link #UNFINISHED} or {@link #UNDECIDED}. */
    List<Listed> ofUser(Column<String, byte[]> list, String user, int limit) {
        return present(scan(list, user + "\0", ""), this::listed).take(limit);
    }

    private @Nullable Listed listed(Column.Entry<String, byte[]> row) {
        String position = row.key();
        Request request =
                row.value().length > 0 ? decode(row.value()) : get(position.substring(position.indexOf(0) + 1));
        return request == null ? null : new Listed(request, position);
    }

    /** What {@link #write} has stored. */
    Usage sum(String user) {
        return Usage.decode(SUMS.get(store.get(), user));
    }

    /** What a user's requests count towards the quota. */
    Usage usage(String user) {
        Usage usage = sum(user);
        for (String row :
                scan(CONCURRENT, user + "\0", "").map(Column.Entry::key).take(MAX_CONCURRENT)) {
            List<Request> concurrent = countedAs(row.substring(user.length() + 1));
            usage = concurrent.stream()
                    .map(Usage::of)
                    .reduce(usage, Usage::minus)
                    .plus(Usage.of(concurrent));
        }
        return usage;
    }

    /** The usage of a request's user without it and without those that count as one with it. */
    Usage usageBeside(Request request) {
        return usage(request.user()).minus(Usage.of(countedAs(request.countedAs())));
    }

    private List<Request> countedAs(String prefix) {
        return present(scan(ALL, prefix, ""), row -> decode(row.value()))
                .filter(request -> request.countedAs().equals(prefix))
                .take(MAX_CONCURRENT);
    }

    private long countConcurrent(Request request) {
        return countedAs(request.countedAs()).stream()
                .filter(other -> other.version() != request.version())
                .count();
    }

    /** The users that have requests, sorted. */
    Cursor<String> users() {
        return scan(SUMS, "", "").map(Column.Entry::key);
    }

    /** Stages the rows of a request whose record has that value. The batch must not change another request of its user and CID. */
    void add(WriteBatch batch, Request request, byte[] value) {
        byte[] row = ByteBuffer.allocate(Long.BYTES + value.length)
                .putLong(request.size())
                .put(value)
                .array();
        String key = request.key();
        batch.put(ALL, key, row).put(BY_TIME, timeKey(request), row);
        emptyRows(request, key).forEach(name -> batch.put(Space.META, name, new byte[0]));
        if (request.kind() == Request.Kind.PIN && countConcurrent(request) > 0) {
            batch.mark(CONCURRENT, concurrentKey(request));
        }
    }

    void remove(WriteBatch batch, Request request) {
        String key = request.key();
        batch.delete(ALL, key).delete(BY_TIME, timeKey(request));
        emptyRows(request, key).forEach(name -> batch.delete(Space.META, name));
        if (CONCURRENT.contains(store.get(), concurrentKey(request)) && countConcurrent(request) < 2) {
            batch.delete(CONCURRENT, concurrentKey(request));
        }
    }

    private static String timeKey(Request request) {
        return request.user() + "\0" + hex(~request.created()) + hex(~request.version());
    }

    private static String concurrentKey(Request request) {
        return request.user() + "\0" + request.countedAs();
    }

    private static List<byte[]> emptyRows(Request request, String key) {
        String ofUser = request.user() + "\0" + key;
        List<byte[]> keys = new ArrayList<>(List.of(BY_USER.key(ofUser)));

        if (!request.isVisible() || request.size() == Request.UNCHECKED) {
            keys.add(UNDECIDED.key(ofUser));
        } else if (request.isUnfinished()) {
            keys.add(UNFINISHED.key(ofUser));
        }
        return keys;
    }

    /** Writes staged rows together with the usage that results from them. */
    void write(WriteBatch batch, Map<String, Usage> usages) {
        usages.forEach((user, usage) -> {
            if (usage.equals(Usage.NONE)) {
                batch.delete(SUMS, user);
            } else {
                batch.put(SUMS, user, usage.encode());
            }
        });
        if (!batch.isEmpty()) {
            store.get().write(batch, Durability.LATER);
        }
    }

    /** Notes that a request is about to be written. The note reaches the disk no later than the record does. */
    void beginWrite(String key) {
        write(new WriteBatch(Purpose.RECORDS).mark(OPEN_WRITES, key), Map.of());
    }

    /** Notes that the caller of a write gets an error, so that its request has to end. */
    void failWrite(String key) {
        write(new WriteBatch(Purpose.RECORDS).put(OPEN_WRITES, key, FAILED), Map.of());
    }

    boolean hasWriteFailed(String key) {
        return Arrays.equals(OPEN_WRITES.get(store.get(), key), FAILED);
    }

    void endWrite(String key) {
        write(new WriteBatch(Purpose.MAKING_ROOM).delete(OPEN_WRITES, key), Map.of());
    }

    boolean isWriteOpen(String key) {
        return OPEN_WRITES.contains(store.get(), key);
    }

    /** The keys of the requests whose write has begun and not ended; there is at most one for each writing thread. */
    List<String> openWrites() {
        return scan(OPEN_WRITES, "", "").map(Column.Entry::key).take(Integer.MAX_VALUE);
    }

    private Cursor<Column.Entry<String, byte[]>> scan(Column<String, byte[]> list, String prefix, String from) {
        return list.scanPrefix(store.get(), prefix, prefix + from);
    }

    private static <R, T> Cursor<T> present(Cursor<R> rows, Function<R, @Nullable T> read) {
        return Cursors.present(rows, row -> Optional.ofNullable(read.apply(row)));
    }

    private static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
