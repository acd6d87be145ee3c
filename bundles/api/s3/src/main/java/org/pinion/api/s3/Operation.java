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
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * One operation of S3, and how a request selects it.
 *
 * @param selector the parameter or header that distinguishes it from the others of its method; empty for the plain one
 * @param parameters the further parameters that it understands
 */
record Operation(String method, Level level, String selector, Handler handler, Set<String> parameters) {
    private static final String COPY_SOURCE = "x-amz-copy-source";
    private static final String LISTING = "prefix delimiter encoding-type ";
    private static final String READING = "versionId response-" + String.join(" response-", ObjectHeaders.STANDARD);

    /** The first that fits is taken. */
    private static final List<Operation> ALL = List.of(
            of("GET", Level.SERVICE, "", BucketOperations::list, "prefix max-buckets continuation-token"),
            of("GET", Level.BUCKET, "location", BucketOperations::location, ""),
            of("GET", Level.BUCKET, "versioning", BucketOperations::versioning, ""),
            of("GET", Level.BUCKET, "cors", CorsOperations::get, ""),
            of(
                    "GET",
                    Level.BUCKET,
                    "uploads",
                    ListOperations::uploads,
                    LISTING + "max-uploads key-marker upload-id-marker"),
            of(
                    "GET",
                    Level.BUCKET,
                    "versions",
                    ListOperations::versions,
                    LISTING + "max-keys key-marker version-id-marker"),
            of(
                    "GET",
                    Level.BUCKET,
                    "list-type",
                    ListOperations::objectsV2,
                    LISTING + "max-keys start-after continuation-token fetch-owner"),
            of("GET", Level.BUCKET, "", ListOperations::objectsV1, LISTING + "max-keys marker"),
            of("HEAD", Level.BUCKET, "", BucketOperations::head, ""),
            of("PUT", Level.BUCKET, "cors", CorsOperations::put, ""),
            of("PUT", Level.BUCKET, "", BucketOperations::create, ""),
            of("POST", Level.BUCKET, "delete", ObjectOperations::deleteMany, ""),
            of("DELETE", Level.BUCKET, "cors", CorsOperations::delete, ""),
            of("DELETE", Level.BUCKET, "", BucketOperations::delete, ""),
            of("GET", Level.OBJECT, "uploadId", MultipartOperations::listParts, "max-parts part-number-marker"),
            of("GET", Level.OBJECT, "tagging", ObjectOperations::tags, ""),
            of("GET", Level.OBJECT, "", ObjectOperations::get, READING),
            of("HEAD", Level.OBJECT, "", ObjectOperations::get, READING),
            of("PUT", Level.OBJECT, "uploadId", MultipartOperations::putPart, "partNumber"),
            of("PUT", Level.OBJECT, COPY_SOURCE, ObjectOperations::copy, ""),
            of("PUT", Level.OBJECT, "", ObjectOperations::put, ""),
            of("POST", Level.OBJECT, "uploads", MultipartOperations::begin, ""),
            of("POST", Level.OBJECT, "uploadId", MultipartOperations::complete, ""),
            of("DELETE", Level.OBJECT, "uploadId", MultipartOperations::abort, ""),
            of("DELETE", Level.OBJECT, "", ObjectOperations::delete, "versionId"));

    enum Level {
        SERVICE,
        BUCKET,
        OBJECT
    }

    interface Handler {
        CompletionStage<Void> handle(S3Call call) throws IOException;
    }

    private static Operation of(String method, Level level, String selector, Handler handler, String parameters) {
        return new Operation(method, level, selector, handler, Set.of(parameters.split(" ", -1)));
    }

    /** Refuses an unknown parameter, which usually selects another operation: {@code PUT ?acl} must not overwrite the object. */
    static Operation of(S3Request request) {
        String method = request.http().method();
        Level level =
                !request.key().isEmpty() ? Level.OBJECT : request.bucket().isEmpty() ? Level.SERVICE : Level.BUCKET;
        Operation found = ALL.stream()
                .filter(one -> one.method.equals(method) && one.level == level && one.isSelectedBy(request))
                .findFirst()
                .orElseThrow(() -> S3Exception.notImplemented("this form of " + method));
        for (Map.Entry<String, String> pair : request.query()) {
            String name = pair.getKey();
            if (!name.equals(found.selector)
                    && !found.parameters.contains(name)
                    && !name.equals("x-id")
                    && !name.toLowerCase(Locale.ROOT).startsWith("x-amz-")) {
                throw S3Exception.notImplemented(method + " with the parameter " + name);
            }
        }
        return found;
    }

    private boolean isSelectedBy(S3Request request) {
        return selector.isEmpty() || (selector.equals(COPY_SOURCE) ? isCopy(request) : request.has(selector));
    }

    static boolean isCopy(S3Request request) {
        return request.headers().containsKey(COPY_SOURCE);
    }
}
