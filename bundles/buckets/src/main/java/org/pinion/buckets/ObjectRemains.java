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
package org.pinion.buckets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.claim.UndoRules;

/**
 * Finds the parts and snapshots that hold the bytes of an ended object. Blocks.
 *
 * @spec bundles/buckets/README.md "Erasing"
 */
record ObjectRemains(BucketReader reader, Claims ledger, ObjectVersion object, Instant ended) {
    /** Other peers have dated the parts and the snapshots. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private static final int MAX_ROWS = 100_000;
    private static final int MAX_NAMED = 5;

    UndoRules.Remains find(Instant now) {
        List<Cid> parts = new ArrayList<>();
        List<String> keepers = new ArrayList<>(snapshots());
        String upload = object.object().upload();
        if (!upload.isEmpty()) {
            for (Cid part : releasedParts(BucketRow.partsOf(upload), now)) {
                otherObjectWith(part)
                        .ifPresentOrElse(
                                other -> keepers.add("the pin " + part + ", which is a part of it and also " + other),
                                () -> parts.add(part));
            }
            if (reader.hasEntries(BucketRow.partsOf(upload))) {
                keepers.add("the parts of its upload, which are released within minutes");
            }
        }
        return new UndoRules.Remains(parts, keepers);
    }

    private List<Cid> releasedParts(String space, Instant now) {
        List<Cid> parts = endedIn(space).map(ObjectVersion::cid).take(MAX_ROWS);
        boolean mayHaveEnds =
                object.object().modified().plus(Claims.MIN_RETENTION).isAfter(now);
        return (parts.isEmpty() && mayHaveEnds ? partsWithoutUpload() : parts)
                .stream().distinct().filter(part -> !part.equals(object.cid())).toList();
    }

    private Cursor<ObjectVersion> endedIn(String space) {
        return Cursors.present(
                ledger.endedInternal(ObjectRows.KIND, space),
                claim -> reader.claims()
                        .end(claim.key())
                        .filter(end -> !ObjectRows.isContinued(end))
                        .flatMap(ObjectRows::findVersion));
    }

    /**
     * An end without a reason names no upload, so this finds all that began in the bucket during the upload and were no objects. The
     * parts of another upload are among them, which no restore needs.
     */
    private List<Cid> partsWithoutUpload() {
        String bucket = "/" + BucketRow.idOf(object.bucket()) + "-";
        String first = VersionWriter.idPrefix(
                VersionWriter.timeOf(object.object().upload()).minus(CLOCK_TOLERANCE));
        String last = VersionWriter.idPrefix(object.object().modified().plus(CLOCK_TOLERANCE));
        return reader.claims()
                .ends("", "")
                .filter(end -> end.group().isEmpty()
                        && Objects.requireNonNull(end.claim().end()).reason() == ClaimEnd.Reason.UNKNOWN)
                .map(end -> end.claim().key())
                .filter(key -> {
                    String id = key.substring(key.lastIndexOf('-') + 1);
                    return key.contains(bucket) && id.compareTo(first) >= 0 && id.compareTo(last) < 0;
                })
                .map(ClaimTable::cidOf)
                .take(MAX_ROWS);
    }

    /** Describes what else needs the pin of a part. */
    private Optional<String> otherObjectWith(Cid part) {
        if (!reader.claims().withCid(part, "").take(1).isEmpty()) {
            return Optional.of("in use in a bucket");
        }
        return reader.claims().ends(ClaimTable.keyOf(part, ""), "").filter(ObjectRows::isObject).take(1).stream()
                .findFirst()
                .map(end -> "a deleted object of its own");
    }

    private List<String> snapshots() {
        String space = BucketRow.snapshotsOf(object.bucket());
        String name = BucketRow.nameOf(object.bucket());
        List<String> keepers = new ArrayList<>();
        reader.current(KeyCodec.start(space, ""))
                .filter(this::mayHold)
                .ifPresent(snapshot -> keepers.add("the snapshot " + snapshot.cid() + " of the bucket " + name
                        + ", until \"buckets snapshot " + name + "\" replaces it"));
        List<ObjectVersion> former = endedIn(space).filter(this::mayHold).take(MAX_ROWS);
        if (!former.isEmpty()) {
            keepers.add("former snapshots of the bucket " + name + " while they are in the trash, the latest being "
                    + former.subList(Math.max(0, former.size() - MAX_NAMED), former.size()).stream()
                            .map(snapshot -> snapshot.cid().toString())
                            .distinct()
                            .collect(Collectors.joining(", ")));
        }
        return keepers;
    }

    /** A snapshot has listed the objects between its modification time and its commit. */
    private boolean mayHold(ObjectVersion snapshot) {
        return object.hasPin()
                && snapshot.object().modified().isBefore(ended.plus(CLOCK_TOLERANCE))
                && snapshot.began().isAfter(object.began().minus(CLOCK_TOLERANCE));
    }
}
