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

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BulkInputStream;

/**
 * Decodes a body in {@code aws-chunked}, and verifies the chain of its signatures if it has one. It reports its end only after the last chunk
 * and the trailers. For one thread.
 */
final class AwsChunkedInput extends BulkInputStream {
    private static final int MAX_LINE_BYTES = 512;
    private static final int MAX_TRAILERS = 8;
    private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
    private static final String EMPTY_HASH = Signature.hash("");
    private static final Pattern HEAD = Pattern.compile("([0-9a-fA-F]{1,15})(?:;chunk-signature=([0-9a-f]{64}))?");

    private final InputStream in;
    private final @Nullable Signature seed;
    private final byte @Nullable [] signingKey;
    private final Checksum.Sum hash = Checksum.SHA256.begin();
    private final Map<String, String> trailers = new LinkedHashMap<>();
    private String previousSignature;
    private String claimedSignature = "";
    private long remaining;
    private boolean hasEnded;

    /** {@code signingKey} is null if the chunks are not signed, and only then may {@code seed} be null. */
    AwsChunkedInput(InputStream body, @Nullable Signature seed, byte @Nullable [] signingKey) {
        in = new BufferedInputStream(body);
        this.seed = seed;
        this.signingKey = signingKey;
        previousSignature = seed == null ? "" : seed.value();
    }

    /** By their lower-case names; complete at the end. */
    Map<String, String> trailers() {
        return trailers;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (remaining == 0 && !hasEnded) {
            beginChunk();
        }
        if (hasEnded) {
            return -1;
        }
        int count = in.read(target, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw malformed("it ends inside a chunk");
        }
        if (signingKey != null) {
            hash.update(target, offset, count);
        }
        remaining -= count;
        if (remaining == 0) {
            if (!"".equals(line())) {
                throw malformed("a chunk is longer than it says");
            }
            verifyChunk();
        }
        return count;
    }

    private void beginChunk() throws IOException {
        Matcher head = HEAD.matcher(Objects.requireNonNullElse(line(), ""));
        if (!head.matches()) {
            throw malformed("the size of a chunk is missing");
        }
        remaining = Long.parseLong(head.group(1), 16);
        claimedSignature = Objects.requireNonNullElse(head.group(2), "");
        if (remaining == 0) {
            verifyChunk();
            readTrailers();
            hasEnded = true;
        }
    }

    private void verifyChunk() {
        if (signingKey != null) {
            verify(
                    signingKey,
                    "-PAYLOAD",
                    EMPTY_HASH + "\n" + HexFormat.of().formatHex(hash.value()),
                    claimedSignature);
        }
    }

    private void verify(byte[] key, String kind, String hashes, String claimed) {
        if (!Signature.matches(
                claimed,
                Objects.requireNonNull(seed)
                        .sign(key, Signature.ALGORITHM + kind, previousSignature + "\n" + hashes))) {
            throw Signature.mismatch("a chunk");
        }
        previousSignature = claimed;
    }

    /** Clients differ in their empty lines here. */
    private void readTrailers() throws IOException {
        int lines = 0;
        for (String line = line(); line != null; line = line()) {
            String[] pair = line.split(":", 2);
            if (++lines > MAX_TRAILERS || (pair.length == 1 && !line.isEmpty())) {
                throw malformed("its trailers are malformed, or too many");
            }
            if (pair.length == 2) {
                trailers.put(pair[0].strip().toLowerCase(Locale.ROOT), pair[1].strip());
            }
        }
        String claimed = Objects.requireNonNullElse(trailers.remove(TRAILER_SIGNATURE), "");
        if (signingKey != null && !trailers.isEmpty()) {
            StringBuilder text = new StringBuilder();
            trailers.forEach(
                    (name, value) -> text.append(name).append(':').append(value).append('\n'));
            verify(signingKey, "-TRAILER", Signature.hash(text.toString()), claimed);
        }
    }

    /** Null at the end of the body. */
    private @Nullable String line() throws IOException {
        StringBuilder line = new StringBuilder();
        int b = in.read();
        if (b < 0) {
            return null;
        }
        for (; b >= 0 && b != '\n'; b = in.read()) {
            if (line.length() == MAX_LINE_BYTES) {
                throw malformed("a line has more than " + MAX_LINE_BYTES + " bytes");
            }
            line.append((char) b);
        }
        return line.toString().strip();
    }

    private static S3Exception malformed(String reason) {
        return new S3Exception(400, "IncompleteBody", "the body is not valid aws-chunked: " + reason);
    }
}
