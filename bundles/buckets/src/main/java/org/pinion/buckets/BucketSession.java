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
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.CorsRule;
import org.pinion.buckets.api.LifecycleRule;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.toolkit.claim.ClaimEnd;

/** Checks what one caller may do in one bucket, and does it. */
final class BucketSession implements OpenBucket {
    private static final int MAX_COPIES = 100;
    private static final int MAX_CORS_BYTES = 48 << 10;
    private static final String SNAPSHOT_KEY = "snapshot";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Clients give up repeating a write well within this time. */
    private static final Duration MAX_REPETITION_DELAY = Duration.ofHours(1);

    private final BucketsModule module;
    private final BucketTables tables;

    private final VersionWriter writer;
    private final Caller caller;
    private final BucketRights rights;
    private Runnable heartbeat = () -> {};
    private View view;

    /** Yields the view behind the barrier, while {@link #view} is only that of this peer. */
    private @Nullable Supplier<View> barrier;

    /** The records, and the bucket in them that the caller may use. */
    record View(BucketReader reader, BucketRow row) {}

    BucketSession(BucketsModule module, Caller caller, View view, @Nullable Supplier<View> barrier) {
        this.view = view;
        this.barrier = barrier;
        this.module = module;
        this.caller = caller;
        rights = BucketRights.of(caller, view.row().bucket().name());

        tables = module.tables();
        writer = module.writer();
    }

    BucketRights rights() {
        return rights;
    }

    View confirmed() {
        if (barrier != null) {
            view = barrier.get();
            barrier = null;
        }
        return view;
    }

    private BucketReader reader() {
        return confirmed().reader();
    }

    private BucketRow row() {
        return confirmed().row();
    }

    private KeyListing listing() {
        return new KeyListing(reader(), rights.scope());
    }

    private BucketUploads uploadsIn(BucketReader records) {
        return new BucketUploads(records, row());
    }

    @Override
    public Bucket bucket() {
        return view.row().bucket();
    }

    @Override
    public Bucket setCopies(int min, int max) {
        if (min < 1 || max < min || max > MAX_COPIES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the copies are " + min + " to " + max + "; both must be from 1 to " + MAX_COPIES
                            + ", the minimum first");
        }
        return save(min, max, true, row().bucket().cors());
    }

    @Override
    public void setCors(List<CorsRule> rules) {
        if (rules.stream().mapToLong(rule -> Documents.toJson(rule).length).sum() > MAX_CORS_BYTES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the CORS rules have more than " + MAX_CORS_BYTES + " bytes");
        }
        save(row().bucket().minCopies(), row().bucket().maxCopies(), row().copiesChosen(), rules);
    }

    private Bucket save(int min, int max, boolean copiesChosen, List<CorsRule> cors) {
        rights.requireWholeBucket(Role.OWN, "changing a bucket");
        Bucket changed = new Bucket(bucket().name(), bucket().user(), bucket().created(), min, max, cors);
        VersionCommits.commit(module.settings()
                .begin(reader(), row())
                .put(tables.buckets(), row().key(), new BucketRow(changed, false, copiesChosen)));
        return changed;
    }

    @Override
    public List<PublicGrant> publicGrants() {
        return module.access().grants(reader(), row(), rights.scope());
    }

    @Override
    public void setPublicGrants(PublicGrant.Origin origin, List<PublicGrant> grants) {
        module.access().change(reader(), row(), rights, new PublicAccess.Change(Map.of(origin, grants), null));
    }

    @Override
    public List<LifecycleRule> lifecycle() {
        return Lifecycle.read(reader(), row().id()).stream()
                .flatMap(lifecycle -> lifecycle.rules().stream())
                .filter(rule -> rights.scope().overlaps(rule.prefix()))
                .toList();
    }

    @Override
    public void setLifecycle(List<LifecycleRule> rules) {
        rights.requireWholeBucket(Role.OWN, "changing the lifecycle rules");
        Lifecycle.write(module, reader(), row(), rules);
    }

    @Override
    public Optional<String> note(String name) {
        rights.requireWholeBucket(Role.READ, "reading the settings of a bucket");
        return BucketSettings.note(reader(), row(), name);
    }

    @Override
    public void setNote(String name, String text) {
        rights.requireWholeBucket(Role.OWN, "changing a bucket");
        module.settings().setNote(reader(), row(), name, text);
    }

    @Override
    public void delete() {
        rights.requireWholeBucket(Role.OWN, "deleting a bucket");
        if (reader().hasEntries(row().objects())) {
            throw new BucketException(
                    BucketException.Reason.BUCKET_NOT_EMPTY,
                    "the bucket " + bucket().name() + " has objects; delete them first");
        }
        listing()
                .forEachPage(
                        row().uploads(),
                        uploads -> uploads.forEach(
                                upload -> endUpload(BucketUploads.toUpload(upload.object()), reasonOfDeletion())));
        module.commits().clear(reader(), row().snapshots(), reasonOfDeletion());
        module.settings().reset(reader(), row().withDeleted(true));
    }

    @Override
    public void whileWaiting(Runnable task) {
        heartbeat = task;
    }

    @Override
    public Optional<StoredObject> find(String key) {
        rights.requireKey(key);
        return reader().object(row(), key);
    }

    @Override
    public Page<StoredObject> list(ListQuery query) {
        rights.requireListing(query.prefix());
        return listing().objects(row(), query);
    }

    @Override
    public void checkWrite(String key, Precondition condition) {
        try {
            checkWrite(view, key, condition);
        } catch (ClusterException refusal) {
            // This peer's own records may be out of date.
            checkWrite(confirmed(), key, condition);
        }
        fitCopiesToOneMember();
    }

    /** The content is stored with the bucket's copies, before anything else could lower them. */
    private void fitCopiesToOneMember() {
        if (module.copies().isTooHigh(view.row()) && module.copies().adjust(reader(), row().key())) {
            BucketReader reader = tables.barrier();
            view = new View(reader, reader.buckets().get(row().key()).orElse(row()));
        }
    }

    private void checkWrite(View records, String key, Precondition condition) {
        rights.requireKey(key, Role.ADD, "writing an object");
        var unused = KeyCodec.check(key);
        if (!condition.equals(Precondition.NONE)) {
            requireConditions("If-Match or If-None-Match for a write");
            checkCondition(records.reader().object(records.row(), key), condition);
        }
    }

    private void requireConditions(String what) {
        if (!tables.checksConditions()) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "a CRDT cluster of several members cannot check " + what
                            + "; change to Raft with \"ipfs-cluster-ctl peers swap consensus raft\"");
        }
    }

    private static void checkCondition(Optional<StoredObject> current, Precondition condition) {
        if (current.isEmpty()) {
            if (!condition.ifMatch().isEmpty()) {
                throw new BucketException(
                        BucketException.Reason.NO_SUCH_KEY, "the key does not exist, which If-Match requires");
            }
            return;
        }
        String etag = current.get().content().etag();
        if (!List.of("", "*", etag).contains(condition.ifMatch())
                || (!condition.ifNoneMatch().isEmpty() && List.of("*", etag).contains(condition.ifNoneMatch()))) {
            throw new BucketException(
                    BucketException.Reason.PRECONDITION_FAILED, "the key exists with the ETag \"" + etag + "\"");
        }
    }

    @Override
    public StoredObject put(String key, ObjectContent content, Precondition condition) {
        return write(object(key, content, ""), content.holders(), true, condition, null);
    }

    @Override
    public StoredObject copy(String key, ObjectContent content, Precondition condition) {
        return write(object(key, content, ""), List.of(), false, condition, null);
    }

    private StoredObject object(String key, ObjectContent content, String upload) {
        return new StoredObject(
                key,
                new ObjectContent(
                        content.cid(),
                        content.size(),
                        content.dagBytes(),
                        content.etag(),
                        content.attributes(),
                        List.of()),
                module.executors().clock().instant().truncatedTo(ChronoUnit.MILLIS),
                BucketCatalog.userOf(caller),
                upload);
    }

    private StoredObject write(
            StoredObject object,
            List<PeerId> holders,
            boolean isDelivered,
            Precondition condition,
            @Nullable Upload completed) {
        checkWrite(confirmed(), object.key(), condition);
        writer.requireAllowed(object.content().cid());
        BiConsumer<BucketReader, Optional<ObjectVersion>> check = (records, current) -> {
            checkCondition(current.map(ObjectVersion::object), condition);
            current.ifPresent(any -> requireOverwriting());
            if (completed != null) {
                uploadsIn(records).requireCompletable(completed);
            }
        };
        try {
            // The role add is refused before anything is stored or counted against its quota.
            if (!caller.role().includes(Role.OWN) && find(object.key()).isPresent()) {
                requireOverwriting();
            }
            writer.write(
                    reader(),
                    writer.newVersion(row().objects(), row(), "", object),
                    new VersionWriter.Terms(
                            holders,
                            isDelivered,
                            check,
                            !condition.equals(Precondition.NONE),
                            heartbeat,
                            completed == null ? List.of() : uploadsIn(reader()).recordsOf(completed),
                            false));
            return object;
        } catch (BucketException refusal) {
            return repeated(object, completed, refusal);
        }
    }

    private void requireOverwriting() {
        BucketCatalog.require(caller, Role.OWN, "overwriting an object");
    }

    /**
     * A client repeats a write whose response it has missed, which must succeed although it may not overwrite.
     * Any other write of equal bytes is refused, because the object would keep its metadata, and the age by which it expires.
     */
    private StoredObject repeated(StoredObject object, @Nullable Upload completed, BucketException refusal) {
        if (refusal.reason() != BucketException.Reason.ACCESS_DENIED
                || caller.role().includes(Role.OWN)) {
            throw refusal;
        }
        ObjectContent sent = object.content();
        StoredObject stored = tables.barrier()
                .object(row(), object.key())
                .filter(current -> current.content().attributes().equals(sent.attributes())
                        && current.modified().plus(MAX_REPETITION_DELAY).isAfter(object.modified()))
                .filter(current -> current.content().cid().equals(sent.cid())
                        || (!sent.etag().isEmpty()
                                && current.content().etag().equals(sent.etag())
                                && current.content().size() == sent.size()))
                .orElseThrow(() -> refusal);
        // The first write may have failed to reach a majority.
        tables.replicate();
        if (completed != null) {
            endUpload(completed, ClaimEnd.Reason.REPLACED);
        }
        return stored;
    }

    @Override
    public void checkRemove(String key) {
        rights.requireRemoval(key);
        var unused = KeyCodec.check(key);
    }

    private String slot(String key) {
        return KeyCodec.slot(row().objects(), KeyCodec.check(key));
    }

    @Override
    public void remove(List<String> keys) {
        keys.forEach(this::checkRemove);
        module.commits()
                .delete(reader(), keys.stream().distinct().map(this::slot).toList(), reasonOfDeletion());
    }

    @Override
    public void removeIf(String key, Predicate<StoredObject> condition) {
        checkRemove(key);
        requireConditions("the condition of a deletion");
        Consumer<ObjectVersion> check = current -> {
            if (!condition.test(current.object())) {
                throw new BucketException(
                        BucketException.Reason.PRECONDITION_FAILED,
                        "the object does not meet the condition; its ETag is \""
                                + current.object().content().etag() + "\"");
            }
        };
        module.commits().deleteChecked(reader(), slot(key), check, reasonOfDeletion());
    }

    @Override
    public void setTags(String key, Map<String, String> tags) {
        rights.requireKey(key, Role.OWN, "changing the tags of an object");
        if (!module.commits().retag(reader(), slot(key), current -> VersionWriter.requireFit(current.withTags(tags)))) {
            throw new BucketException(BucketException.Reason.NO_SUCH_KEY, "the bucket has no such key");
        }
    }

    private ClaimEnd.Reason reasonOfDeletion() {
        return BucketCatalog.reasonOfDeletion(caller, row().bucket().user());
    }

    @Override
    public Upload beginUpload(String key, Map<String, String> attributes) {
        checkWrite(confirmed(), key, Precondition.NONE);
        fitCopiesToOneMember();
        Pin sample = Pin.of(ObjectContent.EMPTY, reader().terms(row().key()));
        List<PeerId> holders =
                Waits.await(module.pinset().get().allocateBlocks(sample), TIMEOUT, "choosing the holders");
        String id = VersionWriter.newId(module.executors());
        // The record of an upload has no content, and is the only one that keeps its holders.
        StoredObject object = new StoredObject(
                BucketUploads.storedKey(key, id),
                new ObjectContent(ObjectContent.EMPTY, 0, 0, "", attributes, holders),
                module.executors().clock().instant(),
                BucketCatalog.userOf(caller),
                id);
        ObjectVersion entry = writer.newVersion(row().uploads(), row(), "", object);
        writer.write(reader(), entry, VersionWriter.Terms.PLAIN);
        return BucketUploads.toUpload(object);
    }

    @Override
    public Optional<Upload> findUpload(String key, String id) {
        rights.requireKey(key);
        return new BucketUploads(view.reader(), view.row())
                .find(key, id)
                .or(() -> uploadsIn(reader()).find(key, id));
    }

    @Override
    public Page<Upload> uploads(ListQuery query, String afterId) {
        rights.requireListing(query.prefix());
        return uploadsIn(reader()).page(rights.scope(), query, afterId);
    }

    @Override
    public StoredObject putPart(Upload upload, int number, ObjectContent content) {
        rights.requireKey(upload.key(), Role.ADD, "writing a part");
        if (number < 1 || number > BucketUploads.MAX_PARTS) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the part number is " + number + "; it must be from 1 to " + BucketUploads.MAX_PARTS);
        }
        StoredObject part = object(BucketUploads.partKey(number), content, upload.id());
        writer.write(
                reader(),
                writer.newVersion(
                        BucketRow.partsOf(upload.id()),
                        row(),
                        uploadsIn(reader()).slot(upload),
                        part),
                new VersionWriter.Terms(
                        content.holders(),
                        true,
                        (records, current) -> uploadsIn(records).requireUnfinished(upload),
                        false,
                        heartbeat,
                        List.of(),
                        false));
        return part;
    }

    @Override
    public List<StoredObject> parts(Upload upload, int afterNumber, int max) {
        rights.requireKey(upload.key());
        return uploadsIn(reader()).parts(upload, afterNumber, max);
    }

    @Override
    public StoredObject complete(
            Upload upload,
            List<StoredObject> parts,
            String etag,
            Map<String, String> attributes,
            Precondition condition) {
        checkWrite(confirmed(), upload.key(), condition);
        uploadsIn(reader()).requireCompletable(upload);
        DagRoot root =
                module.assembly().file(parts.stream().map(StoredObject::content).toList(), heartbeat);
        ObjectContent content =
                new ObjectContent(root.cid(), root.contentBytes(), root.cumulativeBytes(), etag, attributes, List.of());
        List<PeerId> holders = parts.stream()
                .findFirst()
                .flatMap(part -> module.pinset().get().get(part.content().cid()))
                .map(Pin::allocations)
                .orElse(upload.holders());
        StoredObject object = write(object(upload.key(), content, upload.id()), holders, false, condition, upload);
        module.commits().clear(reader(), BucketRow.partsOf(upload.id()), ClaimEnd.Reason.REPLACED);
        return object;
    }

    @Override
    public void abort(Upload upload) {
        boolean isOwn = upload.user().equals(BucketCatalog.userOf(caller));
        rights.requireKey(upload.key(), isOwn ? Role.ADD : Role.OWN, "aborting an upload");
        endUpload(upload, reasonOfDeletion());
    }

    private void endUpload(Upload upload, ClaimEnd.Reason reason) {
        module.commits().delete(reader(), List.of(uploadsIn(reader()).slot(upload)), reason);
        module.commits().clear(reader(), BucketRow.partsOf(upload.id()), reason);
    }

    /** Pins a folder of all objects in place of the bucket's last snapshot. */
    DagAssembly.Folder snapshot(boolean skipsUnfit) {
        rights.requireWholeBucket(Role.MANAGE, "making a snapshot");
        Instant listed = module.executors().clock().instant();
        DagAssembly.Folder folder = module.assembly()
                .folder(
                        objects -> listing()
                                .forEachPage(
                                        row().objects(), page -> page.forEach(one -> objects.accept(one.object()))),
                        skipsUnfit);
        DagRoot root = folder.root();
        ObjectContent content = new ObjectContent(root.cid(), 0, root.cumulativeBytes(), "", Map.of(), List.of());
        writer.write(
                reader(),
                writer.newVersion(
                        row().snapshots(),
                        row(),
                        "",
                        new StoredObject(SNAPSHOT_KEY, content, listed, BucketCatalog.userOf(caller), "")),
                new VersionWriter.Terms(
                        List.of(), false, (records, current) -> {}, false, heartbeat, List.of(), false));
        return folder;
    }
}
