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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.BucketException;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Makes versions the owners of their pins. Equal objects of one bucket count as one owner, so that the pin stays small. Thread-safe; blocks. */
final class ObjectOwners implements OwnerSource {
    static final String KIND = "object";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CLAIM_ATTEMPTS = 3;

    private final VersionCommits commits;
    private final BucketTables tables;
    private final Executors executors;
    private final Part<PinOwners> pins;

    ObjectOwners(VersionCommits commits, Parts parts) {
        this.commits = commits;
        tables = commits.tables();
        executors = commits.executors();
        pins = parts.of(PinOwners.class);
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        List<PinOwner> owners = new ArrayList<>();
        String prefix = cid + "/";
        for (OwnerRow row = first(prefix, prefix); row != null; row = first(prefix, bucketPrefix(row.key()) + "~")) {
            owners.add(toOwner(row));
        }
        return owners;
    }

    private static String bucketPrefix(String ownerKey) {
        return ownerKey.substring(0, ownerKey.lastIndexOf('-') + 1);
    }

    private @Nullable OwnerRow first(String prefix, String fromKey) {
        List<OwnerRow> found = tables.owners()
                .entries(prefix, fromKey)
                .map(Map.Entry::getValue)
                .filter(row -> !tables.ends().contains(row.key()))
                .take(1);
        return found.isEmpty() ? null : found.get(0);
    }

    private PinOwner toOwner(OwnerRow row) {
        String bucket = row.bucket().substring(0, row.bucket().indexOf('/'));
        PinOptions terms = terms(row.bucket());
        return new PinOwner(
                new OwnerId(KIND, row.id()),
                bucket,
                row.isPart()
                        ? terms.toBuilder()
                                .metadata(Map.of(PinOwner.PART_KEY, "true"))
                                .build()
                        : terms,
                "an object of the bucket " + bucket + "; delete it with an S3 client");
    }

    /** Followers can read a pin's name, so it has no key. Without the bucket's record, the cluster's factors apply. */
    PinOptions terms(String bucketKey) {
        PinOptions.Builder terms =
                PinOptions.builder().name("bucket " + bucketKey.substring(0, bucketKey.indexOf('/')));
        tables.buckets()
                .get(bucketKey)
                .ifPresent(row ->
                        terms.replication(row.bucket().minCopies(), row.bucket().maxCopies()));
        return terms.build();
    }

    /** Writes the pin of a version whose owner's record is durable. */
    void claim(ObjectVersion entry, List<PeerId> holders) {
        String prefix = bucketPrefix(entry.ownerKey());
        Pin content = Pin.of(entry.cid(), terms(entry.bucket())).withAllocations(holders);
        for (int attempt = 1; ; attempt++) {
            OwnerRow owner = Objects.requireNonNullElse(first(prefix, prefix), OwnerRow.of(entry));
            try {
                Waits.await(
                        pins.get()
                                .claim(new PinOwners.Claim(
                                        new OwnerId(KIND, owner.id()), content, List.of(), List.of())),
                        TIMEOUT,
                        "pinning " + entry.cid());
                return;
            } catch (ClusterException e) {
                // An equal object may have come or gone meanwhile.
                if (attempt == CLAIM_ATTEMPTS || owner.equals(first(prefix, prefix))) {
                    throw e;
                }
            }
        }
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        return tables.ends().contains(cid + "/" + id);
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        // Every owner of this kind is protected, so no unpin ends one.
    }

    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        boolean all = true;
        for (String id : ids) {
            Optional<OwnerEndRow> end = tables.ends().get(cid + "/" + id);
            all &= end.isEmpty()
                    || end.map(OwnerEndRow::entry).filter(this::bringBack).isPresent();
        }
        return all;
    }

    /** An object returns to its key unless another has taken it. */
    private boolean bringBack(ObjectVersion ended) {
        ObjectVersion again = new ObjectVersion(
                ended.space(),
                executors.clock().millis(),
                VersionWriter.newId(executors),
                ended.bucket(),
                "",
                ended.object());
        try {
            if (commits.put(tables.barrier(), again, false, (reader, current) -> requireAbsent(current), List.of())) {
                return true;
            }
        } catch (BucketException taken) {
            return tables.barrier()
                    .current(ended.slot())
                    .filter(current -> current.cid().equals(ended.cid()))
                    .isPresent();
        }
        throw VersionWriter.contention();
    }

    private static void requireAbsent(Optional<ObjectVersion> current) {
        if (current.isPresent()) {
            throw new BucketException(BucketException.Reason.PRECONDITION_FAILED, "the key exists");
        }
    }
}
