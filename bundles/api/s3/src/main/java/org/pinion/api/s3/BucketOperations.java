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
package org.pinion.api.s3;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;

/** The operations on buckets themselves. */
final class BucketOperations {
    private static final int MAX_BUCKETS = 10_000;

    private BucketOperations() {}

    static CompletionStage<Void> list(S3Call call) {
        S3Request request = call.request;
        int max = Math.max(1, Math.min(MAX_BUCKETS, request.count("max-buckets", MAX_BUCKETS)));
        List<Bucket> found = call.services.buckets().get().list(call.exchange.caller()).stream()
                .filter(one -> one.name().startsWith(request.parameter("prefix")))
                .filter(one -> one.name().compareTo(request.parameter("continuation-token")) > 0)
                .toList();
        XmlWriter out = XmlWriter.of("ListAllMyBucketsResult")
                .addUser("Owner", call.exchange.caller().user())
                .begin("Buckets");
        found.stream()
                .limit(max)
                .forEach(one -> out.begin("Bucket")
                        .add("Name", one.name())
                        .add("CreationDate", one.created())
                        .end());
        return call.respond(out.end()
                .addUnlessEmpty(
                        "ContinuationToken",
                        found.size() > max ? found.get(max - 1).name() : "")
                .addUnlessEmpty("Prefix", request.parameter("prefix")));
    }

    /** The cluster is in whichever region the client names. */
    static CompletionStage<Void> create(S3Call call) throws IOException {
        call.requirePrivacy();
        byte[] body = XmlElement.readBytes(call.body(true, null));
        Map<String, String> tags = body.length == 0
                ? Map.of()
                : Tags.ofBucket(
                        XmlElement.parse(body, "CreateBucketConfiguration").child("Tags"));
        boolean isPublic = Acl.asksForPublic(call.request);
        if (isPublic || !tags.isEmpty()) {
            requireSettable(call, isPublic);
        }
        Bucket bucket = call.services.buckets().get().create(call.exchange.caller(), call.request.bucket());
        if (isPublic) {
            Acl.audit(call, true);
            call.open().setPublicGrants(PublicGrant.Origin.ACL, Acl.PUBLIC_READ);
        }
        if (!tags.isEmpty()) {
            Tags.setOfBucket(call.open(), tags);
        }
        return call.respond(200, Map.of("Location", "/" + bucket.name()));
    }

    /** Refuses beforehand what would leave a new bucket without the settings that were asked for. */
    private static void requireSettable(S3Call call, boolean isPublic) {
        Caller caller = call.exchange.caller();
        String name = call.request.bucket();
        if (!caller.role().includes(Role.OWN)
                || caller.attributes().getOrDefault(Buckets.ONLY, "").contains("/")) {
            throw S3Exception.accessDenied("an ACL or tags for a bucket need the role own in the whole bucket");
        }
        if (isPublic
                && !call.services.privacy().get().ofContent().isPublic()
                && call.services.buckets().get().list(caller).stream()
                        .noneMatch(one -> one.name().equals(name))) {
            throw S3Exception.accessDenied(
                    "this cluster is private; create the bucket without the ACL, and ask an administrator to run"
                            + " \"ipfs-cluster-ctl buckets set --allow-public " + name + "\"");
        }
    }

    /** Anybody may ask who may list the whole bucket. */
    static CompletionStage<Void> head(S3Call call) {
        call.read(
                call.request.bucket(),
                bucket -> call.isPublicRead() ? bucket.list(new ListQuery("", "", "", 0)) : bucket);
        return call.respond(200, Map.of());
    }

    static CompletionStage<Void> delete(S3Call call) {
        call.open().delete();
        return call.respond(204, Map.of());
    }

    static CompletionStage<Void> location(S3Call call) {
        return call.respond(call.read(call.request.bucket(), bucket -> XmlWriter.of("LocationConstraint")));
    }

    /** An empty configuration says that versioning has never been on. */
    static CompletionStage<Void> versioning(S3Call call) {
        call.open();
        return call.respond(XmlWriter.of("VersioningConfiguration"));
    }
}
