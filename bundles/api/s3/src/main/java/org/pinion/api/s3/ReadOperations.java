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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.ReadableBucket;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.http.ForwardingExchange;
import org.pinion.common.http.HttpDates;
import org.pinion.common.http.Preconditions;
import org.pinion.common.http.RangeSelection;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.content.FileResponse;
import org.pinion.spi.http.Exchange;
import org.pinion.toolkit.guard.ReadGuard;

/** Sends objects, their parts and their attributes. */
final class ReadOperations {
    /** An empty file inside its CID, which needs no block. */
    private static final String INLINE_EMPTY = "bafkqaaa";

    private static final String PART_NUMBER = "partNumber";

    /** Who reads an object's content by its CID. The bucket has allowed that by then, so the content reader need not decide again. */
    static Caller reader(S3Call call) {
        return ReadGuard.exempt(call.exchange.caller().user(), Role.READ, "object");
    }

    private ReadOperations() {}

    /** An object, and the headers that only its bucket's users get. */
    private record Found(StoredObject object, Map<String, String> headers) {}

    static StoredObject require(ReadableBucket bucket, String key) {
        return bucket.find(key).orElseThrow(() -> new S3Exception(404, "NoSuchKey", "the bucket has no such key"));
    }

    static String reference(ObjectContent content) {
        return "/ipfs/" + (content.size() == 0 ? INLINE_EMPTY : content.cid());
    }

    static CompletionStage<Void> get(S3Call call) {
        S3Request request = call.request;
        Found found = call.read(request.bucket(), bucket -> {
            StoredObject object = require(bucket, request.key());
            return new Found(object, bucket instanceof OpenBucket own ? headersForUsers(own, object) : Map.of());
        });
        ObjectContent content = found.object.content();
        Map<String, String> headers = ObjectHeaders.merged(headersOf(call, content), found.headers);
        Map<String, List<String>> asked = new HashMap<>(request.http().headers());
        Map<String, String> checksums = ObjectHeaders.checksums(content.attributes());
        if (request.has(PART_NUMBER)) {
            checksums = selectPart(request, content, asked, headers);
        } else if (asked.containsKey("range")) {
            checksums = Map.of();
            if (content.size() == 0
                    && asksForBytes(
                            new Preconditions(asked, ObjectHeaders.quoted(content.etag()), found.object.modified()))) {
                throw S3Exception.ofStatus(416, "invalid range: the object is empty");
            }
        }
        // A client would compare a checksum with the empty body of status 304.
        if (!checksums.isEmpty()
                && request.header(ObjectHeaders.CHECKSUM_MODE).equalsIgnoreCase("ENABLED")
                && Stream.of("if-none-match", "if-modified-since").noneMatch(asked::containsKey)) {
            headers.put(
                    ObjectHeaders.CHECKSUM_TYPE,
                    content.attributes().getOrDefault(ObjectHeaders.CHECKSUM_TYPE, MultipartChecksum.FULL_OBJECT));
            headers.putAll(checksums);
        }
        Exchange exchange = new ForwardingExchange(call.exchange, request.http().variables(), asked) {
            @Override
            public Caller caller() {
                return reader(call);
            }
        };
        return call.services
                .reader()
                .get()
                .send(exchange, new FileResponse(reference(content), headers, found.object.modified()));
    }

    /** Unlike a gateway, S3 rejects a range of an empty object. */
    private static boolean asksForBytes(Preconditions conditions) {
        return !conditions.failed()
                && !conditions.notModified()
                && conditions.selectRange(0).kind() == RangeSelection.Kind.UNSATISFIABLE;
    }

    private static Map<String, String> headersForUsers(OpenBucket bucket, StoredObject object) {
        int tags = object.content().tags().size();
        return ObjectHeaders.merged(
                LifecycleOperations.expiration(bucket, object),
                tags == 0 ? Map.of() : Map.of("x-amz-tagging-count", Integer.toString(tags)));
    }

    private static Map<String, String> headersOf(S3Call call, ObjectContent content) {
        // The empty value removes the reader's default, which tools that copy metadata would store.
        Map<String, String> headers = ObjectHeaders.merged(
                Map.of("content-type", "binary/octet-stream", "cache-control", ""),
                ObjectHeaders.described(content.attributes()));
        for (String name : ObjectHeaders.STANDARD) {
            if (call.request.has("response-" + name)) {
                if (call.isAnonymous()) {
                    throw S3Exception.invalidRequest("the parameter response-" + name + " needs a signed request");
                }
                headers.put(name, call.request.parameter("response-" + name));
            }
        }
        // Other sites show images and videos by presigned URLs, and no cookie or other ambient credential opens an
        // object.
        headers.put("Cross-Origin-Resource-Policy", "cross-origin");
        headers.put("ETag", ObjectHeaders.quoted(content.etag()));
        headers.put(ObjectHeaders.CID, content.cid().toString());
        return headers;
    }

    /** Turns the request into one for the range of a part, and returns that part's checksum. */
    private static Map<String, String> selectPart(
            S3Request request, ObjectContent content, Map<String, List<String>> asked, Map<String, String> headers) {
        if (asked.containsKey("range")) {
            throw S3Exception.invalidRequest("a request may have either Range or " + PART_NUMBER);
        }
        ObjectParts parts = ObjectParts.of(content);
        ObjectParts.Part part = parts.get(request.count(PART_NUMBER, 0));
        if (parts.isMultipart()) {
            headers.put("x-amz-mp-parts-count", Integer.toString(parts.parts().size()));
        }
        // If it failed, the client would get the whole object in place of the part.
        asked.remove("if-range");
        if (part.length() > 0) {
            asked.put("range", List.of("bytes=" + part.first() + "-" + (part.first() + part.length() - 1)));
        }
        return part.checksums();
    }

    static CompletionStage<Void> attributes(S3Call call) {
        S3Request request = call.request;
        StoredObject object = call.read(request.bucket(), bucket -> require(bucket, request.key()));
        ObjectContent content = object.content();
        List<String> wanted =
                List.of(request.header("x-amz-object-attributes").strip().split("\\s*,\\s*", -1));
        XmlWriter out = XmlWriter.of("GetObjectAttributesResponse");
        if (wanted.contains("ETag")) {
            out.add("ETag", content.etag());
        }
        Map<String, String> checksums = ObjectHeaders.checksums(content.attributes());
        if (wanted.contains("Checksum") && !checksums.isEmpty()) {
            checksums.putIfAbsent(ObjectHeaders.CHECKSUM_TYPE, MultipartChecksum.FULL_OBJECT);
            ObjectHeaders.addChecksums(out.begin("Checksum"), checksums).end();
        }
        ObjectParts parts = ObjectParts.of(content);
        if (wanted.contains("ObjectParts") && parts.isMultipart()) {
            addParts(out, parts.parts(), request);
        }
        if (wanted.contains("StorageClass")) {
            out.add("StorageClass", "STANDARD");
        }
        if (wanted.contains("ObjectSize")) {
            out.add("ObjectSize", content.size());
        }
        call.exchange.header("Last-Modified", HttpDates.format(object.modified()));
        return call.respond(out);
    }

    private static void addParts(XmlWriter out, List<ObjectParts.Part> parts, S3Request request) {
        int after = Math.min(parts.size(), request.countInHeader("x-amz-part-number-marker", 0));
        int max = Math.min(ListQuery.MAX_KEYS, request.countInHeader("x-amz-max-parts", ListQuery.MAX_KEYS));
        int last = Math.min(parts.size(), after + max);
        out.begin("ObjectParts")
                .add("PartsCount", parts.size())
                .add("PartNumberMarker", after)
                .add("NextPartNumberMarker", last)
                .add("MaxParts", max)
                .add("IsTruncated", last < parts.size());
        for (int index = after; index < last; index++) {
            out.begin("Part")
                    .add("PartNumber", index + 1)
                    .add("Size", parts.get(index).length());
            ObjectHeaders.addChecksums(out, parts.get(index).checksums()).end();
        }
        out.end();
    }
}
