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

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Precondition;

/** Decides which headers are stored with an object, and which ones a request may have. The stored names are in lower case. Pure. */
final class ObjectHeaders {
    static final String CID = "x-amz-meta-cid";
    static final String CHECKSUM_TYPE = Checksum.PREFIX + "type";
    static final String CHECKSUM_ALGORITHM = Checksum.PREFIX + "algorithm";
    static final String CHECKSUM_MODE = Checksum.PREFIX + "mode";

    /** A request for an object may replace each of them with the parameter {@code response-NAME}. */
    static final List<String> STANDARD = List.of(
            "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires");

    private static final String META = "x-amz-meta-";
    private static final int MAX_METADATA_BYTES = 8 << 10;

    private static final Set<String> UNDERSTOOD = Set.of(
            "x-amz-api-version",
            "x-amz-content-sha256",
            "x-amz-copy-source",
            "x-amz-copy-source-if-match",
            "x-amz-copy-source-if-modified-since",
            "x-amz-copy-source-if-none-match",
            "x-amz-copy-source-if-unmodified-since",
            "x-amz-copy-source-range",
            "x-amz-date",
            "x-amz-decoded-content-length",
            "x-amz-metadata-directive",
            "x-amz-mp-object-size",
            "x-amz-sdk-checksum-algorithm",
            "x-amz-trailer",
            "x-amz-user-agent",
            CHECKSUM_ALGORITHM,
            CHECKSUM_MODE,
            CHECKSUM_TYPE);

    /** The values that ask for what is so anyway. {@code x-amz-te} is an offer, which a server may decline. */
    private static final Map<String, List<String>> DEFAULTS = Map.of(
            "x-amz-acl", List.of("", "private", "bucket-owner-full-control"),
            "x-amz-bucket-object-lock-enabled", List.of("false"),
            "x-amz-bypass-governance-retention", List.of("true", "false"),
            "x-amz-object-ownership", List.of("bucketownerenforced"),
            "x-amz-storage-class", List.of("", "standard"),
            "x-amz-tagging", List.of(""),
            "x-amz-tagging-directive", List.of("copy", "replace"),
            "x-amz-te", List.of("append-md5"));

    private ObjectHeaders() {}

    /** Refuses a header that asks for something that would not happen, such as encryption or a public ACL. */
    static void check(S3Request request) {
        request.headers().forEach((name, value) -> {
            boolean isKnown = !name.startsWith("x-amz-")
                    || name.startsWith(META)
                    || UNDERSTOOD.contains(name)
                    || isChecksum(name)
                    || DEFAULTS.getOrDefault(name, List.of()).contains(value.toLowerCase(Locale.ROOT));
            if (!isKnown) {
                throw S3Exception.notImplemented(
                        "the header " + name + (DEFAULTS.containsKey(name) ? " with the value " + value : ""));
            }
        });
    }

    private static boolean isChecksum(String name) {
        return Stream.of(Checksum.values()).anyMatch(one -> one.header().equals(name));
    }

    /** The headers that describe the content. Clients copy the CID with the other metadata, but the cluster decides it. */
    static Map<String, String> metadata(S3Request request) {
        Map<String, String> kept = new TreeMap<>(request.headers());
        kept.keySet().removeIf(name -> name.equals(CID) || !(name.startsWith(META) || STANDARD.contains(name)));
        kept.computeIfPresent("content-encoding", (name, value) -> withoutChunking(value));
        int bytes = kept.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_METADATA_BYTES) {
            throw new S3Exception(
                    400,
                    "MetadataTooLarge",
                    "the metadata has " + bytes + " bytes, and the limit is " + MAX_METADATA_BYTES);
        }
        // Those from a presigned URL have not passed the server's parser of headers.
        if (!kept.keySet().stream().allMatch(name -> name.matches("[\\w!#$%&'*+.^`|~-]+"))) {
            throw S3Exception.invalidArgument("a name of the metadata is not a valid name of a header");
        }
        return kept;
    }

    private static @Nullable String withoutChunking(String encodings) {
        if (!encodings.contains("aws-chunked")) {
            return encodings;
        }
        String others = Stream.of(encodings.split(",", -1))
                .map(String::strip)
                .filter(one -> !one.equals("aws-chunked"))
                .collect(Collectors.joining(", "));
        return others.isEmpty() ? null : others;
    }

    static Map<String, String> checksums(Map<String, String> attributes) {
        Map<String, String> kept = new TreeMap<>(attributes);
        kept.keySet().removeIf(name -> !isChecksum(name) && !name.equals(CHECKSUM_TYPE));
        return kept;
    }

    static Map<String, String> withoutChecksums(Map<String, String> attributes) {
        Map<String, String> kept = new TreeMap<>(attributes);
        kept.keySet().removeIf(name -> name.startsWith(Checksum.PREFIX));
        return kept;
    }

    static Map<String, String> merged(Map<String, String> some, Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(some);
        all.putAll(more);
        return all;
    }

    /** Adds the elements of stored checksums. */
    static XmlWriter addChecksums(XmlWriter out, Map<String, String> attributes) {
        for (Checksum checksum : Checksum.values()) {
            out.addUnlessEmpty(checksum.element(), attributes.getOrDefault(checksum.header(), ""));
        }
        return out.addUnlessEmpty("ChecksumType", attributes.getOrDefault(CHECKSUM_TYPE, ""));
    }

    static String quoted(String etag) {
        return "\"" + etag + "\"";
    }

    static String unquoted(String etag) {
        return etag.strip().replace("\"", "");
    }

    static Precondition precondition(S3Request request) {
        return new Precondition(unquoted(request.header("if-match")), unquoted(request.header("if-none-match")));
    }
}
