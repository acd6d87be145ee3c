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
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.common.BulkInputStream;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.internal.HeaderValue;
import org.pinion.spi.http.internal.MultipartReader;

/**
 * Stores the file of an HTML form. Its credential is in the fields before the file, so the request arrives as an anonymous one. For one thread.
 *
 * @spec https://docs.aws.amazon.com/AmazonS3/latest/API/RESTObjectPOST.html
 */
final class FormUpload {
    private static final int MAX_FIELD_BYTES = 64 << 10;
    private static final int MAX_FIELDS = 200;

    private final S3Call call;
    private final MultipartReader parts;

    /** By their names in lower case. */
    private final Map<String, String> fields = new TreeMap<>();

    private int bytesLeft = MAX_FIELD_BYTES;
    private int fieldsLeft = MAX_FIELDS;

    private FormUpload(S3Call call) throws IOException {
        this.call = call;
        parts = new MultipartReader(call.exchange.body(), call.request.header("content-type"));
    }

    static CompletionStage<Void> post(S3Call call) throws IOException {
        return new FormUpload(call).run();
    }

    private CompletionStage<Void> run() throws IOException {
        String fileName = readFields();
        String key = fields.getOrDefault("key", "").replace("${filename}", fileName.replaceFirst("(?s).*[/\\\\]", ""));
        if (key.isEmpty()) {
            throw S3Exception.invalidArgument("the form needs the field key before its file");
        }
        fields.put("key", key);
        if (!fields.getOrDefault("bucket", call.request.bucket()).equals(call.request.bucket())) {
            throw S3Exception.accessDenied("the field bucket names another bucket than the URL");
        }
        fields.put("bucket", call.request.bucket());
        Caller signer = authenticate();
        FormPolicy policy =
                FormPolicy.check(fields, call.services.executors().clock().instant());
        if (!call.isAnonymous()) {
            throw S3Exception.invalidArgument("a form is signed in its fields; leave the request itself unsigned");
        }
        call.exchange.authenticate(signer);
        call.exchange.auditTarget(call.request.bucket() + "/" + key);
        S3Call put = call.with(call.request.asPut(key, headers()));
        Operation.of(put.request);
        put.requirePrivacy();
        Map<String, String> headers =
                WriteOperations.write(put, put.open(), () -> VerifiedBody.ofForm(new File(policy), put.request));
        return respond(key, headers);
    }

    /** Returns the name of the file, at whose content the reader then stands. */
    private String readFields() throws IOException {
        while (parts.next()) {
            Map<String, String> disposition = HeaderValue.parse(parts.headers().getOrDefault("content-disposition", ""))
                    .parameters();
            String name = disposition.getOrDefault("name", "").toLowerCase(Locale.ROOT);
            if (name.equals("file")) {
                return disposition.getOrDefault("filename", "");
            }
            if (fields.put(name, readField(name)) != null) {
                throw S3Exception.invalidArgument("the form has the field " + name + " twice");
            }
        }
        throw S3Exception.invalidArgument("the form has no field named file");
    }

    private String readField(String name) throws IOException {
        byte[] value = parts.content().readNBytes(bytesLeft + 1);
        bytesLeft -= value.length + name.length();
        if (bytesLeft < 0 || --fieldsLeft < 0) {
            throw new S3Exception(
                    400,
                    "MaxPostPreDataLengthExceededError",
                    "a form may have one file, and " + MAX_FIELDS + " other fields with " + MAX_FIELD_BYTES + " bytes");
        }
        return new String(value, StandardCharsets.UTF_8);
    }

    private Caller authenticate() {
        String policy = fields.get("policy");
        if (policy == null) {
            throw S3Exception.accessDenied("the form has no signed policy, and nobody may write without one");
        }
        AccessKeys keys = call.services.keys().get();
        AccessKeys.Key key;
        boolean matches;
        if (fields.containsKey("x-amz-credential")) {
            Signature signature = Signature.ofForm(
                    field("x-amz-algorithm"), field("x-amz-credential"), field("x-amz-date"), field("x-amz-signature"));
            key = keys.require(signature.keyId());
            matches = signature.signsPolicy(keys.signingKey(key, signature), policy);
        } else {
            String signature = field("signature");
            key = keys.require(field("awsaccesskeyid"));
            matches = Signature.matches(signature, SignatureV2.sign(key.secret(), policy));
        }
        if (!matches) {
            throw Signature.mismatch("the form's policy");
        }
        return key.caller();
    }

    private String field(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw S3Exception.invalidArgument("a form with a policy needs the field " + name + " before its file");
        }
        return value;
    }

    /** The headers of the PUT that does what the fields ask for. */
    private Map<String, String> headers() {
        Map<String, String> headers = new TreeMap<>(fields);
        headers.keySet().removeIf(name -> name.startsWith("x-amz-copy-source") || name.equals("x-amz-trailer"));
        if (fields.containsKey("acl")) {
            headers.put(Acl.HEADER, field("acl"));
        }
        if (fields.containsKey("tagging")) {
            return ObjectContent.withTags(
                    headers, Tags.parse(field("tagging").getBytes(StandardCharsets.UTF_8), Tags.MAX_OF_OBJECT));
        }
        return headers;
    }

    private CompletionStage<Void> respond(String key, Map<String, String> headers) {
        String bucket = call.request.bucket();
        String etag = headers.getOrDefault("ETag", "");
        Optional<String> redirect = redirect();
        if (redirect.isPresent()) {
            String[] halves = redirect.get().split("#", 2);
            headers.put(
                    "Location",
                    halves[0] + (halves[0].contains("?") ? "&" : "?") + "bucket=" + bucket + "&key="
                            + PercentCoding.encode(key) + "&etag=" + PercentCoding.encode(etag)
                            + (halves.length == 1 ? "" : "#" + halves[1]));
            return call.respond(303, headers);
        }
        String location = call.urlOf(key);
        headers.put("Location", location);
        String status = fields.getOrDefault("success_action_status", "");
        if (!status.equals("201")) {
            return call.respond(status.equals("200") ? 200 : 204, headers);
        }
        headers.forEach(call.exchange::header);
        return S3Call.respond(
                call.exchange,
                201,
                XmlWriter.withoutNamespace("PostResponse")
                        .add("Location", location)
                        .add("Bucket", bucket)
                        .add("Key", key)
                        .add("ETag", etag));
    }

    /** As in S3, a field that is no URL is ignored. */
    private Optional<String> redirect() {
        try {
            URI target = new URI(fields.getOrDefault("success_action_redirect", fields.getOrDefault("redirect", "")));
            return Optional.of(target.toASCIIString()).filter(url -> url.matches("(?i)https?://.+"));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** The content of the file. It reports its end only when its length is allowed and the form is complete. */
    private final class File extends BulkInputStream {
        private final FormPolicy policy;
        private long bytes;
        private boolean hasEnded;

        File(FormPolicy policy) {
            this.policy = policy;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = hasEnded ? -1 : parts.read(target, offset, length);
            bytes += Math.max(0, count);
            policy.checkLength(bytes, count < 0);
            if (count < 0 && !hasEnded) {
                // S3 ignores the fields behind the file, such as the button's.
                while (parts.next()) {
                    readField("");
                }
                hasEnded = true;
            }
            return count;
        }
    }
}
