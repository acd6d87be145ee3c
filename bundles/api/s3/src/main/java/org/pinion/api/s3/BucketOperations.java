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
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.pinion.buckets.api.Bucket;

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
        if (body.length > 0) {
            XmlElement.parse(body, "CreateBucketConfiguration").allowOnly(Set.of("LocationConstraint"));
        }
        Bucket bucket = call.services.buckets().get().create(call.exchange.caller(), call.request.bucket());
        return call.respond(200, Map.of("Location", "/" + bucket.name()));
    }

    static CompletionStage<Void> head(S3Call call) {
        call.open();
        return call.respond(200, Map.of());
    }

    static CompletionStage<Void> delete(S3Call call) {
        call.open().delete();
        return call.respond(204, Map.of());
    }

    static CompletionStage<Void> location(S3Call call) {
        call.open();
        return call.respond(XmlWriter.of("LocationConstraint"));
    }

    /** An empty configuration says that versioning has never been on. */
    static CompletionStage<Void> versioning(S3Call call) {
        call.open();
        return call.respond(XmlWriter.of("VersioningConfiguration"));
    }
}
