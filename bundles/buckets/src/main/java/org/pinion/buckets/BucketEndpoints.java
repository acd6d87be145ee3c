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

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.json.document.Documents;
import org.pinion.json.model.buckets.BucketGrant;
import org.pinion.json.model.buckets.BucketInfo;
import org.pinion.json.model.buckets.BucketItem;
import org.pinion.json.model.buckets.BucketSnapshot;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;

/** The routes of the command {@code buckets} and of the console's view. */
record BucketEndpoints(BucketCatalog catalog) {
    static final String TAG = "Buckets";
    static final Parameter NAME =
            Parameter.path("name", ApiSchema.STRING.with("format", "bucket"), "The bucket's name");

    static List<Declaration<BucketEndpoints>> declarations() {
        return List.of(
                Endpoint.get("BucketList", "/buckets", "Lists the buckets")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Documents.lines(BucketInfo.class))
                        .command(EndpointCommand.of("buckets ls")
                                .example("{}", "lists your buckets, or all for a manager")
                                .column("NAME", "name")
                                .column("USER", "user")
                                .column("OBJECTS", "objects")
                                .column("SIZE", "bytes:size")
                                .column("MIN", "min_copies")
                                .column("MAX", "max_copies")
                                .column("CREATED", "created")
                                .column("PUBLIC", "public_access"))
                        .jsonOf((self, call) -> Cursor.of(
                                        self.catalog.views(call.exchange().caller()))
                                .map(view -> self.describe(call.exchange().caller(), view, null))),
                listingObjects(),
                BucketSetCommand.declaration(),
                Endpoint.post(
                                "BucketSnapshot",
                                "/buckets/{name}/snapshot",
                                "Pins a folder of all objects, and returns its CID")
                        .tag(TAG)
                        .permission(Permission.WRITE)
                        .parameters(
                                NAME,
                                Parameter.query(
                                        "skip-invalid", ApiSchema.BOOLEAN, "Leave out the keys that cannot be paths"))
                        .response(Documents.json(BucketSnapshot.class))
                        .command(EndpointCommand.of("buckets snapshot", "name")
                                .describedAs(
                                        "The bucket keeps its latest snapshot. Pin or publish the CID to keep it longer.")
                                .example("{} site", "prints the CID of the bucket site, which publish takes")
                                .shownAs("{cid}"))
                        .jsonOf(BucketEndpoints::snapshot));
    }

    private static Declaration<BucketEndpoints> listingObjects() {
        return Endpoint.get(
                        "BucketObjects", "/buckets/{name}/objects", "Lists up to 1,000 objects and folders of a bucket")
                .tag(TAG)
                .permission(Permission.READ)
                .callerScoped()
                .longList()
                .parameters(
                        NAME,
                        Parameter.query("prefix", ApiSchema.STRING, "The folder, with a slash at its end"),
                        Parameter.query("after", ApiSchema.STRING, "The last key of the previous page"))
                .response(Documents.lines(BucketItem.class))
                .command(EndpointCommand.of("buckets show", "name")
                        .example("{} --prefix photos/ family", "lists a folder of the bucket family, with the CIDs")
                        .column("KEY", "key")
                        .column("SIZE", "bytes")
                        .column("UPDATED", "updated")
                        .column("CID", "cid")
                        .column("PUBLIC", "public_access"))
                .jsonOf(BucketEndpoints::objects);
    }

    /** A caller who is limited to a prefix gets no counts, which include the other keys. */
    BucketInfo describe(Caller caller, BucketSession.View view, @Nullable String message) {
        Bucket bucket = view.row().bucket();
        KeyScope scope = KeyScope.of(caller, bucket.name());
        ObjectCount count = scope.isAll() ? catalog.module().usage().objectsIn(bucket) : null;
        List<PublicGrant> grants = catalog.module().access().grants(view.reader(), view.row(), scope);
        return new BucketInfo(
                bucket.name(),
                bucket.user(),
                bucket.created(),
                bucket.minCopies(),
                bucket.maxCopies(),
                count == null ? null : count.objects(),
                count == null ? null : count.bytes(),
                grants.stream()
                        .map(grant -> new BucketGrant(grant.prefix(), grant.allowsReading(), grant.allowsListing()))
                        .distinct()
                        .toList(),
                PublicAccess.describe(grants),
                PublicAccess.allowance(view.reader(), view.row()) == PublicAccess.Allowance.ANY,
                message);
    }

    BucketSession open(EndpointCall call) {
        return catalog.open(call.exchange().caller(), call.text("name"));
    }

    private Cursor<BucketItem> objects(EndpointCall call) {
        BucketSession bucket = open(call);
        Page<StoredObject> page =
                bucket.list(new ListQuery(call.text("prefix"), "/", call.text("after"), ListQuery.MAX_KEYS));
        List<PublicGrant> grants = bucket.publicGrants();
        return Cursor.of(Stream.concat(
                        page.commonPrefixes().stream()
                                .map(folder ->
                                        new BucketItem(folder, null, null, null, accessToFolder(grants, folder))),
                        page.items().stream().map(one -> describe(one, grants)))
                .sorted(Comparator.comparing(BucketItem::key, Utf8Order.INSTANCE))
                .toList());
    }

    static BucketItem describe(StoredObject object, List<PublicGrant> grants) {
        return new BucketItem(
                object.key(),
                object.content().cid(),
                object.content().size(),
                object.modified(),
                accessTo(grants, object.key()));
    }

    private static @Nullable String accessTo(List<PublicGrant> grants, String key) {
        boolean isRead = grants.stream().anyMatch(grant -> grant.opens(key));
        if (grants.stream().anyMatch(grant -> grant.allowsListing() && key.startsWith(grant.prefix()))) {
            return isRead ? "read, list" : "list";
        }
        return isRead ? "read" : null;
    }

    private static @Nullable String accessToFolder(List<PublicGrant> grants, String folder) {
        String whole = accessTo(grants, folder);
        boolean differsInside = grants.stream()
                .map(PublicGrant::prefix)
                .anyMatch(prefix -> prefix.startsWith(folder) && !Objects.equals(whole, accessTo(grants, prefix)));
        return differsInside ? "partly" : whole;
    }

    private BucketSnapshot snapshot(EndpointCall call) {
        DagAssembly.Folder folder = open(call).snapshot(call.flag("skip-invalid"));
        return new BucketSnapshot(folder.root().cid(), folder.objects(), folder.skipped());
    }
}
