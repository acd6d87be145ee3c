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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimReader;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.FormerTable;

/**
 * Reads the three tables in which 0.4.0 has kept the requests. Any thread.
 *
 * <pre>
 * requests      CID/user/version                the request, as {@link Request#encode} writes it
 * request-ends  CID's last byte/CID/version     u64 time in seconds | the request, unless it has failed
 * user-unpins   user/CID/                       u64 time in milliseconds | i64 size | u64 version of each request
 * </pre>
 */
record FormerRequests(Part<PinCodec> codec) {
    List<FormerTable> tables() {
        return List.of(
                new FormerTable("request-ends", "", (row, converted) -> FormerTable.Converted.of(end(row))),
                new FormerTable("user-unpins", "", FormerRequests::unpinned),
                new FormerTable(
                        "requests",
                        "",
                        (row, converted) -> FormerTable.Converted.of(RequestRecords.toRow(
                                Objects.requireNonNull(Request.decode(row.value(), 0, codec.get()))))));
    }

    private ClaimRow end(ClusterRecord row) {
        String key = row.key().substring("00/".length());
        byte[] value = row.value();
        // An unreadable end still ends its request, by its key.
        boolean hasTime = value.length >= Long.BYTES;
        Instant time = Instant.ofEpochSecond(hasTime ? ByteBuffer.wrap(value).getLong() : 0);
        Request request = hasTime ? Request.decode(value, Long.BYTES, codec.get()) : null;
        if (request == null) {
            return RequestRecords.unknownEnd(
                    Request.cidOf(key), Request.versionOf(key), new ClaimEnd(time, ClaimEnd.Reason.FAILED));
        }
        return RequestRecords.toRow(request).withEnd(new ClaimEnd(time, ClaimEnd.Reason.UNKNOWN));
    }

    /** The ends that a user may undo. */
    private static List<FormerTable.Converted> unpinned(ClusterRecord row, ClaimReader converted) {
        Cid cid = Request.cidOf(row.key().substring(row.key().indexOf('/') + 1));
        ByteBuffer note = ByteBuffer.wrap(row.value());
        ClaimEnd end = new ClaimEnd(Instant.ofEpochMilli(note.getLong()), ClaimEnd.Reason.DELETED);
        long bytes = note.getLong();
        // The requests of one unpin can differ in their depth.
        long size = note.remaining() == Long.BYTES ? bytes : Request.UNKNOWN;
        List<FormerTable.Converted> ends = new ArrayList<>();
        while (note.hasRemaining()) {
            converted
                    .end(RequestRecords.claimKey(cid, note.getLong()))
                    .flatMap(RequestRecords::restorable)
                    .ifPresent(request -> ends.add(new FormerTable.Converted(
                            RequestRecords.toRow(request.withSize(size)).withEnd(end), true)));
        }
        return ends;
    }
}
