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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.http.ByteRange;
import org.pinion.common.http.Preconditions;
import org.pinion.spi.content.FileContent;

/** The object that a request copies. */
record CopySource(String bucket, StoredObject object) {
    private static final String HEADER = "x-amz-copy-source";
    private static final Pattern SOURCE = Pattern.compile("(?s)/?([^/]+)/(.+)");

    /** Consumes the bytes of a source. */
    interface Reader<T> {
        T read(VerifiedBody body) throws IOException;
    }

    /** Finds it as the caller, and checks the request's conditions on it. */
    static CopySource of(S3Call call) {
        Map.Entry<String, String> name = name(call.request);
        StoredObject object = call.read(name.getKey(), bucket -> {
            S3Call.requireOwner(bucket, call.request.header("x-amz-source-expected-bucket-owner"));
            return ReadOperations.require(bucket, name.getValue());
        });
        if (!meetsConditions(object, call.request)) {
            throw new S3Exception(412, "PreconditionFailed", "the source does not meet the conditions of the copy");
        }
        return new CopySource(name.getKey(), object);
    }

    /** The bucket and the key. They are encoded as the value of a query is, so {@code +} is a space. */
    static Map.Entry<String, String> name(S3Request request) {
        String[] source = request.header(HEADER).split("\\?versionId=", 2);
        Refusals.requireNoVersion(source.length == 1 ? "" : source[1]);
        Matcher names = SOURCE.matcher(PercentCoding.decode(source[0].replace('+', ' ')));
        if (!names.matches()) {
            throw S3Exception.invalidArgument(HEADER + " must be BUCKET/KEY");
        }
        return Map.entry(names.group(1), names.group(2));
    }

    /** As in HTTP, a condition on the entity tag takes precedence over the one on the time. */
    private static boolean meetsConditions(StoredObject object, S3Request request) {
        Map<String, List<String>> headers = Stream.of(
                        "if-match", "if-none-match", "if-modified-since", "if-unmodified-since")
                .collect(Collectors.toMap(name -> name, name -> List.of(request.header(HEADER + "-" + name))));
        Preconditions conditions =
                new Preconditions(headers, ObjectHeaders.quoted(object.content().etag()), object.modified());
        return !conditions.failed() && !conditions.notModified();
    }

    ByteRange range(S3Request request) {
        String text = request.header(HEADER + "-range");
        long size = object.content().size();
        if (text.isEmpty()) {
            return new ByteRange(0, size);
        }
        ByteRange range = ByteRange.parseExact(text)
                .orElseThrow(() -> S3Exception.invalidArgument(HEADER + "-range must be bytes=FIRST-LAST"));
        if (range.length() > size - range.first()) {
            throw new S3Exception(
                    416, "InvalidRange", "the range is " + text + ", and the source has " + size + " bytes");
        }
        return range;
    }

    /** Passes some of its bytes to a reader, and runs the heartbeat meanwhile. {@code checksum} is the one to compute. */
    <T> T read(S3Call call, ByteRange range, @Nullable Checksum checksum, Runnable heartbeat, Reader<T> reader)
            throws IOException {
        String reference = ReadOperations.reference(object.content());
        try (FileContent file = call.services
                .reader()
                .get()
                .open(ReadOperations.reader(call), reference, range.first(), range.length())) {
            InputStream content = new FilterInputStream(file.stream()) {
                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    heartbeat.run();
                    return super.read(target, offset, length);
                }
            };
            return reader.read(VerifiedBody.ofCopy(content, range.length(), checksum));
        }
    }
}
