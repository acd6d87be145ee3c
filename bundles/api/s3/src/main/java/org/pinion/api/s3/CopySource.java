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

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.buckets.api.StoredObject;

/** The object that a request copies. */
record CopySource(String bucket, StoredObject object) {
    private static final String HEADER = "x-amz-copy-source";
    private static final Pattern SOURCE = Pattern.compile("(?s)/?([^/]+)/(.+)");
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");

    /** Some bytes of it. */
    record Range(long from, long length) {}

    /** Finds it as the caller, and checks the request's conditions on it. */
    static CopySource of(S3Call call) {
        String[] source = call.request.header(HEADER).split("\\?versionId=", 2);
        ObjectOperations.requireNoVersion(source.length == 1 ? "" : source[1]);
        Matcher names = SOURCE.matcher(PercentCoding.decode(source[0]));
        if (!names.matches()) {
            throw S3Exception.invalidArgument(HEADER + " must be BUCKET/KEY");
        }
        StoredObject object = ObjectOperations.require(call.open(names.group(1)), names.group(2));
        if (!meetsConditions(object, call.request)) {
            throw new S3Exception(412, "PreconditionFailed", "the source does not meet the conditions of the copy");
        }
        return new CopySource(names.group(1), object);
    }

    /** As in HTTP, a condition on the entity tag takes precedence over the one on the time. */
    private static boolean meetsConditions(StoredObject object, S3Request request) {
        List<String> tags = List.of("*", object.content().etag());
        Instant modified = object.modified().truncatedTo(ChronoUnit.SECONDS);
        String match = ObjectHeaders.unquoted(request.header(HEADER + "-if-match"));
        String noneMatch = ObjectHeaders.unquoted(request.header(HEADER + "-if-none-match"));
        boolean isUnchanged = match.isEmpty()
                ? HttpDates.parse(request.header(HEADER + "-if-unmodified-since"))
                        .filter(modified::isAfter)
                        .isEmpty()
                : tags.contains(match);
        boolean isChanged = noneMatch.isEmpty()
                ? HttpDates.parse(request.header(HEADER + "-if-modified-since"))
                        .map(modified::isAfter)
                        .orElse(true)
                : !tags.contains(noneMatch);
        return isUnchanged && isChanged;
    }

    Range range(S3Request request) {
        String text = request.header(HEADER + "-range");
        long size = object.content().size();
        if (text.isEmpty()) {
            return new Range(0, size);
        }
        Matcher ends = RANGE.matcher(text);
        if (!ends.matches() || Long.parseLong(ends.group(1)) > Long.parseLong(ends.group(2))) {
            throw S3Exception.invalidArgument(HEADER + "-range must be bytes=FIRST-LAST");
        }
        long from = Long.parseLong(ends.group(1));
        long last = Long.parseLong(ends.group(2));
        if (last >= size) {
            throw new S3Exception(
                    416, "InvalidRange", "the range ends at " + last + ", and the source has " + size + " bytes");
        }
        return new Range(from, last - from + 1);
    }
}
