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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;

/**
 * Where the parts of an object begin. They are stored with it as runs such as {@code 8388608x12,77x1}. Pure.
 *
 * @param parts never empty; an object whose parts are not known has one
 * @param isMultipart whether the object comes from a multipart upload
 */
record ObjectParts(List<Part> parts, boolean isMultipart) {
    static final String SIZES = "x-amz-mp-part-sizes";

    /** It has the prefix of the checksums, so that it is dropped with them. */
    static final String CHECKSUMS = Checksum.PREFIX + "parts";

    private static final int MAX_SIZES_CHARS = 4 << 10;
    private static final int MAX_CHECKSUMS_CHARS = 8 << 10;

    /** {@code checksums} has the header of its checksum, if that is known. */
    record Part(long first, long length, Map<String, String> checksums) {}

    /** The attributes that describe these parts, as far as they fit. An empty last part is left out, because no range can name it. */
    static Map<String, String> attributes(List<StoredObject> uploaded, @Nullable Checksum checksum) {
        List<ObjectContent> parts = uploaded.stream()
                .map(StoredObject::content)
                .filter(part -> part.size() > 0)
                .toList();
        StringJoiner runs = new StringJoiner(",");
        int start = 0;
        for (int next = 1; next <= parts.size(); next++) {
            if (next == parts.size()
                    || parts.get(next).size() != parts.get(start).size()) {
                runs.add(parts.get(start).size() + "x" + (next - start));
                start = next;
            }
        }
        if (parts.isEmpty() || runs.length() > MAX_SIZES_CHARS) {
            return Map.of();
        }
        String sums = checksum == null
                ? ""
                : parts.stream()
                        .map(part -> part.attributes().get(checksum.header()))
                        .collect(Collectors.joining(","));
        return sums.isEmpty() || sums.length() > MAX_CHECKSUMS_CHARS
                ? Map.of(SIZES, runs.toString())
                : Map.of(SIZES, runs.toString(), CHECKSUMS, sums);
    }

    static ObjectParts of(ObjectContent content) {
        Map<String, String> attributes = content.attributes();
        boolean isMultipart = content.etag().contains("-");
        String runs = attributes.get(SIZES);
        if (runs == null) {
            Map<String, String> whole = isMultipart ? Map.of() : ObjectHeaders.checksums(attributes);
            return new ObjectParts(List.of(new Part(0, content.size(), whole)), isMultipart);
        }
        String header = Stream.of(Checksum.values())
                .map(Checksum::header)
                .filter(attributes::containsKey)
                .findFirst()
                .orElse("");
        String[] sums = header.isEmpty() || !attributes.containsKey(CHECKSUMS)
                ? new String[0]
                : attributes.get(CHECKSUMS).split(",", -1);
        List<Part> parts = new ArrayList<>();
        long first = 0;
        for (String run : runs.split(",", -1)) {
            String[] halves = run.split("x", 2);
            long length = Long.parseLong(halves[0]);
            for (int left = Integer.parseInt(halves[1]); left > 0; left--) {
                parts.add(new Part(
                        first, length, parts.size() < sums.length ? Map.of(header, sums[parts.size()]) : Map.of()));
                first += length;
            }
        }
        return new ObjectParts(parts, true);
    }

    /** The part with a number, which counts from 1. */
    Part get(int number) {
        if (number < 1 || number > parts.size()) {
            throw new S3Exception(
                    400,
                    "InvalidPart",
                    "partNumber is " + number + ", and the object has the parts 1 to " + parts.size());
        }
        return parts.get(number - 1);
    }
}
