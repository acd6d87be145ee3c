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
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.PublicGrant;

/** The two ACLs that exist here, {@code private} and {@code public-read}. An object has none of its own, and follows its bucket's grants. */
final class Acl {
    static final String HEADER = "x-amz-acl";
    private static final String EVERYONE = "http://acs.amazonaws.com/groups/global/AllUsers";
    private static final String GRANTEE_TYPE = " xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=";

    /** In S3, reading a bucket means listing it. */
    static final List<PublicGrant> PUBLIC_READ = List.of(new PublicGrant("", false, true, PublicGrant.Origin.ACL));

    private Acl() {}

    /** Whether the canned ACL of a request is the public one. */
    static boolean asksForPublic(S3Request request) {
        String canned = request.header(HEADER).toLowerCase(Locale.ROOT);
        if (!List.of("", "private", "bucket-owner-read", "bucket-owner-full-control", "public-read")
                .contains(canned)) {
            throw List.of("public-read-write", "authenticated-read", "aws-exec-read", "log-delivery-write")
                            .contains(canned)
                    ? S3Exception.notImplemented("the ACL " + canned)
                    : S3Exception.invalidArgument("there is no ACL " + canned + "; use private or public-read");
        }
        return canned.equals("public-read");
    }

    /** Refuses the ACL of a write unless the object will have it. As in S3, a policy also opens an object whose ACL is private. */
    static void checkWrite(OpenBucket bucket, S3Request request) {
        if (asksForPublic(request)) {
            require(true, grantsOf(bucket, request.key()), request);
        }
    }

    private static List<PublicGrant> grantsOf(OpenBucket bucket, String key) {
        return bucket.publicGrants().stream().filter(grant -> grant.opens(key)).toList();
    }

    private static void require(boolean isPublic, List<PublicGrant> grants, S3Request request) {
        if (isPublic == grants.isEmpty()) {
            throw new S3Exception(
                    501,
                    "NotImplemented",
                    isPublic
                            ? "one object cannot be public by itself; open its folder with \"ipfs-cluster-ctl buckets set --public-prefix FOLDER "
                                    + request.bucket() + "\", or leave the ACL out"
                            : "anybody can read this key, and one object cannot be private by itself; use a key that is not"
                                    + " public, or leave the ACL out");
        }
    }

    static CompletionStage<Void> getOfBucket(S3Call call) {
        OpenBucket bucket = call.open();
        return call.respond(describe(
                bucket, bucket.publicGrants().stream().anyMatch(grant -> grant.origin() == PublicGrant.Origin.ACL)));
    }

    static CompletionStage<Void> putOfBucket(S3Call call) throws IOException {
        OpenBucket bucket = call.open();
        bucket.setPublicGrants(PublicGrant.Origin.ACL, isSetToPublic(call, bucket) ? PUBLIC_READ : List.of());
        return call.respond(200, Map.of());
    }

    static CompletionStage<Void> getOfObject(S3Call call) {
        OpenBucket bucket = call.open();
        ReadOperations.require(bucket, call.request.key());
        return call.respond(
                describe(bucket, !grantsOf(bucket, call.request.key()).isEmpty()));
    }

    /** Changes nothing, and succeeds only if the object has that ACL already. */
    static CompletionStage<Void> putOfObject(S3Call call) throws IOException {
        OpenBucket bucket = call.open();
        ReadOperations.require(bucket, call.request.key());
        require(isSetToPublic(call, bucket), grantsOf(bucket, call.request.key()), call.request);
        return call.respond(200, Map.of());
    }

    private static boolean isSetToPublic(S3Call call, OpenBucket bucket) throws IOException {
        byte[] body = XmlElement.readBytes(call.body(true, null));
        if (!call.request.header(HEADER).isEmpty()) {
            boolean isPublic = asksForPublic(call.request);
            audit(call, isPublic);
            return isPublic;
        }
        boolean isPublic = false;
        String owner = XmlWriter.nameOf(bucket.bucket().user());
        for (XmlElement grant : XmlElement.parse(body, "AccessControlPolicy")
                .child("AccessControlList")
                .all("Grant")) {
            XmlElement grantee = grant.child("Grantee");
            if (grantee.text("URI").equals(EVERYONE) && grant.text("Permission").equals("READ")) {
                isPublic = true;
            } else if (!grantee.text("ID").equals(owner)) {
                throw S3Exception.notImplemented("a grant other than READ for all users");
            }
        }
        audit(call, isPublic);
        return isPublic;
    }

    static void audit(S3Call call, boolean isPublic) {
        call.exchange.auditTarget(
                call.request.bucket() + "/" + call.request.key() + " ACL " + (isPublic ? "public-read" : "private"));
    }

    private static XmlWriter describe(OpenBucket bucket, boolean isPublic) {
        String owner = XmlWriter.nameOf(bucket.bucket().user());
        XmlWriter out =
                XmlWriter.of("AccessControlPolicy").addUser("Owner", owner).begin("AccessControlList");
        if (isPublic) {
            out.begin("Grant")
                    .begin("Grantee", GRANTEE_TYPE + "\"Group\"")
                    .add("URI", EVERYONE)
                    .end()
                    .add("Permission", "READ")
                    .end();
        }
        return out.begin("Grant")
                .begin("Grantee", GRANTEE_TYPE + "\"CanonicalUser\"")
                .add("ID", owner)
                .add("DisplayName", owner)
                .end()
                .add("Permission", "FULL_CONTROL");
    }
}
