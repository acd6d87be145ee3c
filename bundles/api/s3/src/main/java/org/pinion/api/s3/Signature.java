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
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Hmac;
import org.pinion.common.http.HttpDates;
import org.pinion.common.http.HttpNumbers;
import org.pinion.ipld.multiformats.Multihash;

/**
 * What a request claims in Signature Version 4, in its header or its query.
 *
 * @param timestamp as it was sent
 * @param scope the day, the region, the service and the terminator
 * @param lifetime that of a presigned URL; null for a signature in the header
 * @param payload the hash of the body, or the word that stands for it
 * @spec https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-authenticating-requests.html
 */
record Signature(
        String keyId,
        String timestamp,
        String scope,
        List<String> signedHeaders,
        String value,
        @Nullable Duration lifetime,
        String payload) {
    static final String ALGORITHM = "AWS4-HMAC-SHA256";
    static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    static final String QUERY_VALUE = "X-Amz-Signature";
    static final Set<String> PARAMETERS = Set.of(
            "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", QUERY_VALUE);

    private static final Duration MAX_SKEW = Duration.ofMinutes(15);
    private static final Duration MAX_LIFETIME = Duration.ofDays(7);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern CREDENTIAL = Pattern.compile("([^/]{1,128})/(\\d{8}/[^/]{0,64}/s3/aws4_request)");
    private static final Pattern BLANKS = Pattern.compile("[ \\t]+");

    /** Empty if the request has no signature of this version. */
    static Optional<Signature> of(S3Request request) {
        String header = request.http().header("authorization").orElse("");
        if (SignatureV2.of(request).isPresent()) {
            return Optional.empty();
        }
        if (!header.isEmpty() && request.has(QUERY_VALUE)) {
            throw S3Exception.invalidArgument("the request is signed both in its header and in its query");
        }
        if (request.has(QUERY_VALUE)) {
            return Optional.of(ofQuery(request));
        }
        return header.isEmpty() ? Optional.empty() : Optional.of(ofHeader(request, header));
    }

    private static Signature ofHeader(S3Request request, String header) {
        if (!header.startsWith(ALGORITHM + " ")) {
            throw malformed("the header Authorization must begin with " + ALGORITHM
                    + "; sign with an access key instead of a token");
        }
        Map<String, String> fields = new HashMap<>();
        for (String field : header.substring(ALGORITHM.length()).split(",", -1)) {
            String[] pair = field.strip().split("=", 2);
            fields.put(pair[0], pair.length == 1 ? "" : pair[1]);
        }
        String payload = request.header("x-amz-content-sha256");
        if (payload.isEmpty()) {
            throw S3Exception.invalidRequest("the header x-amz-content-sha256 is missing; it may be " + UNSIGNED);
        }
        return create(
                fields.getOrDefault("Credential", ""),
                request.http().header("x-amz-date").orElseGet(() -> ofHttpDate(request.header("date"))),
                fields.getOrDefault("SignedHeaders", ""),
                fields.getOrDefault("Signature", ""),
                null,
                payload);
    }

    private static String ofHttpDate(String date) {
        return HttpDates.parse(date).map(TIME::format).orElse(date);
    }

    private static Signature ofQuery(S3Request request) {
        String seconds = request.parameter("X-Amz-Expires");
        if (!request.parameter("X-Amz-Algorithm").equals(ALGORITHM)) {
            throw malformed("X-Amz-Algorithm must be " + ALGORITHM);
        }
        long lifetime = HttpNumbers.parse(seconds).orElse(Long.MAX_VALUE);
        if (lifetime > MAX_LIFETIME.toSeconds()) {
            throw S3Exception.accessDenied("X-Amz-Expires must be from 0 to " + MAX_LIFETIME.toSeconds() + " seconds");
        }
        String payload = request.header("x-amz-content-sha256");
        return create(
                request.parameter("X-Amz-Credential"),
                request.parameter("X-Amz-Date"),
                request.parameter("X-Amz-SignedHeaders"),
                request.parameter(QUERY_VALUE),
                Duration.ofSeconds(lifetime),
                payload.isEmpty() ? UNSIGNED : payload);
    }

    /** The signature in the fields of a form. */
    static Signature ofForm(String algorithm, String credential, String timestamp, String value) {
        if (!algorithm.equals(ALGORITHM)) {
            throw S3Exception.invalidArgument("x-amz-algorithm must be " + ALGORITHM);
        }
        return create(credential, timestamp, "policy", value, null, UNSIGNED);
    }

    boolean signsPolicy(byte[] signingKey, String policy) {
        return matches(value, HexFormat.of().formatHex(hmac(signingKey, policy)));
    }

    private static Signature create(
            String credential,
            String timestamp,
            String headers,
            String value,
            @Nullable Duration lifetime,
            String payload) {
        Matcher parts = CREDENTIAL.matcher(credential);
        if (!parts.matches() || headers.isEmpty() || value.isEmpty()) {
            throw malformed(
                    "a signature needs its signed headers, and a credential such as KEY/20270101/us-east-1/s3/aws4_request");
        }
        return new Signature(
                parts.group(1), timestamp, parts.group(2), List.of(headers.split(";", -1)), value, lifetime, payload);
    }

    private static S3Exception malformed(String message) {
        return new S3Exception(400, "AuthorizationHeaderMalformed", message);
    }

    /** Throws unless the request is recent, and is signed with the secret in all that decides what it does. */
    void verify(S3Request request, byte[] signingKey, Instant now) {
        checkTime(now);
        for (String name : request.http().headers().keySet()) {
            // The hash of the payload is signed in any case.
            boolean matters =
                    name.equals("host") || (name.startsWith("x-amz-") && !name.equals("x-amz-content-sha256"));
            if (matters && !signedHeaders.contains(name)) {
                throw S3Exception.accessDenied("the header " + name + " is not signed");
            }
        }

        // Clients disagree on whether the path is signed as it is sent or in its canonical encoding.
        if (Stream.of(PercentCoding.encodePath(PercentCoding.decode(request.rawPath())), request.rawPath())
                .distinct()
                .noneMatch(path -> matches(value, sign(signingKey, ALGORITHM, hash(canonical(request, path)))))) {
            throw mismatch("the request");
        }
    }

    static S3Exception mismatch(String what) {
        return new S3Exception(
                403,
                "SignatureDoesNotMatch",
                "the signature of " + what
                        + " does not match; check the secret key, and that no proxy changes the host, the path or a header");
    }

    private void checkTime(Instant now) {
        Instant signed;
        try {
            signed = Instant.from(TIME.parse(timestamp));
        } catch (DateTimeException e) {
            throw S3Exception.accessDenied("the request needs a time such as 20270101T120000Z in x-amz-date");
        }
        if (!timestamp.startsWith(scope.substring(0, scope.indexOf('/')))) {
            throw malformed("the day of the credential is not that of x-amz-date");
        }
        if (lifetime != null && !now.isBefore(signed.plus(lifetime))) {
            throw S3Exception.accessDenied("the URL expired at " + signed.plus(lifetime));
        }
        requireRecent(signed, lifetime == null, now);
    }

    /** Throws if a time is too far ahead of this peer's or, with {@code limitsAge}, too far behind. */
    static void requireRecent(Instant signed, boolean limitsAge, Instant now) {
        if (signed.isAfter(now.plus(MAX_SKEW)) || (limitsAge && signed.isBefore(now.minus(MAX_SKEW)))) {
            throw new S3Exception(
                    403,
                    "RequestTimeTooSkewed",
                    "the request is from " + signed + ", and this peer's time is " + now + "; they may differ by "
                            + MAX_SKEW.toMinutes() + " minutes");
        }
    }

    private String canonical(S3Request request, String path) {
        String query = request.query().stream()
                .filter(pair -> !pair.getKey().equals(QUERY_VALUE))
                .map(pair -> Map.entry(PercentCoding.encode(pair.getKey()), PercentCoding.encode(pair.getValue())))
                .sorted(Map.Entry.<String, String>comparingByKey().thenComparing(Map.Entry::getValue))
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining("&"));
        StringBuilder headers = new StringBuilder();
        for (String name : signedHeaders) {
            String values = request.http().headers().getOrDefault(name, List.of()).stream()
                    .map(Signature::withSingleBlanks)
                    .collect(Collectors.joining(","));
            headers.append(name).append(':').append(values).append('\n');
        }
        return String.join(
                "\n", request.http().method(), path, query, headers, String.join(";", signedHeaders), payload);
    }

    private static String withSingleBlanks(String value) {
        String trimmed = value.trim();
        return trimmed.indexOf('\t') < 0 && !trimmed.contains("  ")
                ? trimmed
                : BLANKS.matcher(trimmed).replaceAll(" ");
    }

    /** Each character stands for the byte that was sent. */
    static String hash(String text) {
        return HexFormat.of()
                .formatHex(Multihash.sha256(text.getBytes(StandardCharsets.ISO_8859_1))
                        .digest());
    }

    byte[] signingKey(String secret) {
        byte[] key = ("AWS4" + secret).getBytes(StandardCharsets.UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        return key;
    }

    /** Signs a request, a chunk or a trailer, whose {@code lines} follow the time and the scope. */
    String sign(byte[] signingKey, String algorithm, String lines) {
        return HexFormat.of().formatHex(hmac(signingKey, String.join("\n", algorithm, timestamp, scope, lines)));
    }

    static boolean matches(String given, String expected) {
        return MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] hmac(byte[] key, String text) {
        return hmac("HmacSHA256", key, text);
    }

    static byte[] hmac(String algorithm, byte[] key, String text) {
        return Hmac.withKey(algorithm, key).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "a signature of " + keyId;
    }
}
