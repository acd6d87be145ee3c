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
import java.io.InputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BulkInputStream;
import org.pinion.common.http.HttpNumbers;

/**
 * The content of a request. In place of reporting its end, it throws if the length, a hash or the checksum is not what the request says, so
 * nothing is stored then. For one thread.
 */
final class VerifiedBody extends BulkInputStream {
    static final long MAX_BYTES = 5L << 30;

    private static final String SIGNED_CHUNKS = "STREAMING-" + Signature.ALGORITHM + "-PAYLOAD";
    private static final String UNSIGNED_CHUNKS = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";
    private static final Set<String> CHUNKED = Set.of(SIGNED_CHUNKS, SIGNED_CHUNKS + "-TRAILER", UNSIGNED_CHUNKS);
    private static final String DECODED_LENGTH = "x-amz-decoded-content-length";
    private static final int MD5_BYTES = 16;

    private final InputStream in;
    private final Claims claims;
    private final Checksum.Sum md5 = Checksum.digest("MD5");
    private final Checksum.@Nullable Sum sha256;
    private final Checksum.@Nullable Sum sum;
    private long size;
    private String etag = "";
    private String checksumValue = "";

    /**
     * What is known about the content beforehand; a text is empty if nothing is.
     *
     * @param length negative if it is unknown
     * @param md5 in hexadecimal, as is {@code sha256}
     * @param checksumValue in base64
     * @param hasTrailer whether that value follows the content
     */
    private record Claims(
            long length,
            String md5,
            String sha256,
            @Nullable Checksum checksum,
            String checksumValue,
            boolean hasTrailer) {}

    private VerifiedBody(InputStream in, Claims claims) {
        this.in = in;
        this.claims = claims;
        sha256 = claims.sha256.isEmpty() ? null : Checksum.SHA256.begin();
        sum = claims.checksum == null ? null : claims.checksum.begin();
        requireAllowed(claims.length);
    }

    /** Measures content that the cluster has. */
    static VerifiedBody ofCopy(InputStream content, long length, @Nullable Checksum checksum) {
        return new VerifiedBody(content, new Claims(length, "", "", checksum, "", false));
    }

    /** Verifies the file of a form against the checksums in its fields. */
    static VerifiedBody ofForm(InputStream file, S3Request fields) {
        Checksum claimed = claimedChecksum(fields, "");
        return new VerifiedBody(
                file,
                new Claims(
                        -1, md5(fields), "", claimed, claimed == null ? "" : fields.header(claimed.header()), false));
    }

    /**
     * Opens the body of a request.
     *
     * @param secret is asked for only if the chunks are signed
     * @param checksumHeaders whether those headers are about the body
     * @param otherwise the checksum to compute if the request has none
     */
    static VerifiedBody of(
            InputStream body,
            S3Request request,
            Supplier<String> secret,
            boolean checksumHeaders,
            @Nullable Checksum otherwise) {
        Signature signature = Signature.of(request).orElse(null);
        String payload = signature != null
                ? signature.payload()
                : request.header(DECODED_LENGTH).isEmpty() ? Signature.UNSIGNED : UNSIGNED_CHUNKS;
        boolean isChunked = CHUNKED.contains(payload);
        boolean isHashed = payload.matches("[0-9a-fA-F]{64}");
        if (!isChunked && !isHashed && !payload.equals(Signature.UNSIGNED)) {
            throw S3Exception.invalidArgument("x-amz-content-sha256 must be a SHA-256 hash, " + Signature.UNSIGNED
                    + " or one of " + new TreeSet<>(CHUNKED));
        }
        String trailer = request.header("x-amz-trailer");
        Checksum claimed = checksumHeaders ? claimedChecksum(request, trailer) : null;
        Claims claims = new Claims(
                length(request.header(isChunked ? DECODED_LENGTH : "content-length")),
                md5(request),
                isHashed ? payload.toLowerCase(Locale.ROOT) : "",
                claimed == null ? otherwise : claimed,
                claimed == null ? "" : request.header(claimed.header()),
                claimed != null && !trailer.isEmpty());
        byte[] key = signature != null && payload.startsWith(SIGNED_CHUNKS) ? signature.signingKey(secret.get()) : null;
        return new VerifiedBody(isChunked ? new AwsChunkedInput(body, signature, key) : body, claims);
    }

    private static @Nullable Checksum claimedChecksum(S3Request request, String trailer) {
        List<Checksum> all = Stream.concat(
                        Stream.of(Checksum.values()).filter(one -> isClaimed(one, request)),
                        Stream.of(trailer).filter(name -> !name.isEmpty()).map(Checksum::named))
                .toList();
        if (all.size() > 1) {
            throw S3Exception.invalidRequest("the request has several checksums; send one");
        }
        return all.isEmpty() ? null : all.get(0);
    }

    /** SDKs that presign a URL do not know its content yet, and put the checksum of no bytes into the query. */
    private static boolean isClaimed(Checksum checksum, S3Request request) {
        String value = request.header(checksum.header());
        return !value.isEmpty()
                && (request.http().headers().containsKey(checksum.header()) || !checksum.isOfNothing(value));
    }

    private static long length(String text) {
        return text.isEmpty()
                ? -1
                : HttpNumbers.parse(text)
                        .orElseThrow(() -> S3Exception.invalidArgument("the length of the content is not a number"));
    }

    private static String md5(S3Request request) {
        return request.http().header("content-md5").map(VerifiedBody::md5).orElse("");
    }

    private static String md5(String base64) {
        byte[] bytes =
                base64.matches("[A-Za-z0-9+/]{22}==") ? Base64.getDecoder().decode(base64) : new byte[0];
        if (bytes.length != MD5_BYTES) {
            throw new S3Exception(400, "InvalidDigest", "Content-MD5 is not an MD5 hash in base64");
        }
        return HexFormat.of().formatHex(bytes);
    }

    private static void requireAllowed(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new S3Exception(
                    400,
                    "EntityTooLarge",
                    "one request may have " + MAX_BYTES + " bytes of content; use a multipart upload");
        }
    }

    /** Whether the request says that it has no content. */
    boolean isDeclaredEmpty() {
        return claims.length == 0;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = in.read(target, offset, length);
        if (count < 0) {
            if (etag.isEmpty()) {
                verify();
            }
            return -1;
        }
        size += count;
        requireAllowed(size);
        md5.update(target, offset, count);
        if (sha256 != null) {
            sha256.update(target, offset, count);
        }
        if (sum != null) {
            sum.update(target, offset, count);
        }
        return count;
    }

    private void verify() {
        if (claims.length >= 0 && claims.length != size) {
            throw new S3Exception(
                    400, "IncompleteBody", "the content has " + size + " bytes instead of " + claims.length);
        }
        if (sha256 != null && !HexFormat.of().formatHex(sha256.value()).equals(claims.sha256)) {
            throw new S3Exception(
                    400, "XAmzContentSHA256Mismatch", "the content does not match x-amz-content-sha256; send it again");
        }
        String hash = HexFormat.of().formatHex(md5.value());
        if (!claims.md5.isEmpty() && !claims.md5.equals(hash)) {
            throw new S3Exception(400, "BadDigest", "the content does not match Content-MD5; send it again");
        }
        if (sum != null && claims.checksum != null) {
            checksumValue = Base64.getEncoder().encodeToString(sum.value());
            String header = claims.checksum.header();
            String claimed = claims.hasTrailer && in instanceof AwsChunkedInput chunks
                    ? chunks.trailers().getOrDefault(header, "")
                    : claims.checksumValue;
            if ((claims.hasTrailer || !claimed.isEmpty()) && !claimed.equals(checksumValue)) {
                throw new S3Exception(400, "BadDigest", "the content does not match " + header + "; send it again");
            }
        }
        etag = hash;
    }

    long size() {
        return size;
    }

    /** The MD5 hash. It exists only once the content has been verified. */
    String etag() {
        if (etag.isEmpty()) {
            throw new IllegalStateException("the content has not been read to its end");
        }
        return etag;
    }

    /** The header of its checksum, if it has one. */
    Map<String, String> checksumHeader() {
        return claims.checksum == null ? Map.of() : Map.of(claims.checksum.header(), checksumValue);
    }
}
