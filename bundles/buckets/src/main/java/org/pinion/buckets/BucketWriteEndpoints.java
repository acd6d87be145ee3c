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
package org.pinion.buckets;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectBlocks;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.PublicContentConsent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.BulkInputStream;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.buckets.BucketInfo;
import org.pinion.json.model.buckets.BucketItem;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.content.AddedContent;
import org.pinion.spi.content.ContentWriter;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;

/** The routes that create and delete buckets and objects for callers of the REST API, who need no access key. Thread-safe; blocks. */
record BucketWriteEndpoints(BucketEndpoints buckets, Parts parts) {
    private static final int MAX_CONTENT_TYPE_CHARS = 255;

    static List<Declaration<BucketWriteEndpoints>> declarations() {
        return List.of(
                Endpoint.post("BucketCreate", "/buckets", "Creates a bucket")
                        .tag(BucketEndpoints.TAG)
                        .permission(Permission.ADD)
                        .callerScoped()
                        .parameters(Parameter.query(
                                        "name", ApiSchema.STRING, "3 to 63 lower-case letters, digits, dots and dashes")
                                .asRequired())
                        .response(Documents.json(BucketInfo.class))
                        .command(EndpointCommand.of("buckets create", "name")
                                .example("{} photos", "creates a bucket that belongs to you")
                                .shownAs("{message}"))
                        .jsonOf(BucketWriteEndpoints::create),
                Endpoint.delete("BucketRemove", "/buckets/{name}", "Deletes an empty bucket")
                        .tag(BucketEndpoints.TAG)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(BucketEndpoints.NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("buckets rm", "name")
                                .describedAs(
                                        "Its unfinished uploads, its settings and its snapshot are deleted with it.")
                                .example("{} photos", "deletes the bucket, unless it has objects")
                                .shownAs("{message}"))
                        .jsonOf(BucketWriteEndpoints::remove),
                uploading(),
                Endpoint.delete(
                                "BucketObjectsRemove",
                                "/buckets/{name}/objects",
                                "Deletes an object, or all objects of a folder")
                        .tag(BucketEndpoints.TAG)
                        .permission(Permission.WRITE)
                        .callerScoped()
                        .parameters(
                                BucketEndpoints.NAME,
                                Parameter.query("key", ApiSchema.STRING, "The key of the object"),
                                Parameter.query(
                                        "folder",
                                        ApiSchema.STRING,
                                        "Instead of a key, a prefix that ends with a slash"))
                        .response(Documents.json(CommandResult.class))
                        .jsonOf(BucketWriteEndpoints::removeObjects));
    }

    private static Declaration<BucketWriteEndpoints> uploading() {
        return Endpoint.post(
                        "BucketObjectUpload", "/buckets/{name}/objects", "Writes one object, as PutObject of S3 does")
                .tag(BucketEndpoints.TAG)
                .permission(Permission.ADD)
                .callerScoped()
                .parameters(
                        BucketEndpoints.NAME,
                        Parameter.query("key", ApiSchema.STRING, "The key of the object")
                                .asRequired(),
                        Parameter.query(
                                "content-type", ApiSchema.STRING, "Its media type; by default that of the part"),
                        Parameter.query(
                                "overwrite",
                                ApiSchema.BOOLEAN,
                                "Replace an existing object, which otherwise gets status 412"))
                .request(new Payload("multipart/form-data", ApiSchema.OBJECT.field("file", ApiSchema.BINARY)))
                .response(Documents.json(BucketItem.class))
                .jsonOf(BucketWriteEndpoints::upload);
    }

    private void requirePrivacy() {
        if (parts.of(PublicContentConsent.class).now() == null) {
            ObjectBlocks.requirePrivacy(parts.of(LocalPrivacy.class).get());
        }
    }

    private BucketInfo create(EndpointCall call) {
        Caller caller = call.exchange().caller();
        String name = call.text("name");
        call.exchange().auditTarget(name);
        requirePrivacy();
        buckets.catalog().create(caller, name);
        return buckets.describe(caller, buckets.open(call).confirmed(), "the bucket " + name + " is ready");
    }

    private CommandResult remove(EndpointCall call) {
        buckets.open(call).delete();
        return new CommandResult("deleted the bucket " + call.text("name"));
    }

    private CommandResult removeObjects(EndpointCall call) {
        String key = call.text("key");
        String folder = call.text("folder");
        // An unset variable in a script must not empty the whole bucket.
        if (key.isEmpty() ? !folder.endsWith("/") : !folder.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "give either a key, or a folder with a slash at its end, such as 2026/");
        }
        String name = call.text("name") + "/" + key + folder;
        call.exchange().auditTarget(name);
        BucketSession bucket = buckets.open(call);
        if (!key.isEmpty()) {
            bucket.remove(List.of(key));
            return new CommandResult("deleted " + name);
        }
        long deleted = 0;
        for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
            Page<StoredObject> page = bucket.list(new ListQuery(folder, "", after.get(), ListQuery.MAX_KEYS));
            bucket.remove(page.items().stream().map(StoredObject::key).toList());
            deleted += page.items().size();
            after = page.next();
        }
        return new CommandResult("deleted " + deleted + (deleted == 1 ? " object of " : " objects of ") + name);
    }

    private BucketItem upload(EndpointCall call) {
        String key = call.text("key");
        String name = call.text("name") + "/" + key;
        call.exchange().auditTarget(name);
        requirePrivacy();
        ObjectContent content;
        try {
            content = receive(call, openToWrite(call));
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "the upload cannot be read: " + e.getMessage(), e);
        }
        call.exchange().auditTarget(name + " " + content.cid());
        // Where the consensus checks no conditions, this second look finds an object that has arrived during the
        // upload.
        BucketSession bucket = openToWrite(call);
        boolean isConditional =
                !call.flag("overwrite") && buckets.catalog().module().tables().checksConditions();
        StoredObject object = bucket.put(key, content, isConditional ? new Precondition("", "*") : Precondition.NONE);
        return BucketEndpoints.describe(object, bucket.publicGrants());
    }

    private BucketSession openToWrite(EndpointCall call) {
        BucketSession bucket = buckets.open(call);
        String key = call.text("key");
        bucket.checkWrite(key, Precondition.NONE);
        if (!call.flag("overwrite") && bucket.find(key).isPresent()) {
            throw new BucketException(
                    BucketException.Reason.PRECONDITION_FAILED,
                    "the bucket " + call.text("name") + " already has the object " + key
                            + "; overwrite it, or choose another key");
        }
        return bucket;
    }

    private ObjectContent receive(EndpointCall call, OpenBucket bucket) throws IOException {
        Exchange exchange = call.exchange();
        MultipartReader form = new MultipartReader(
                exchange.body(), exchange.request().header("content-type").orElse(""));
        if (!form.next()) {
            throw new IOException("it has no file");
        }
        Map<String, String> attributes = attributes(
                call.text("content-type").isEmpty()
                        ? form.headers().getOrDefault("content-type", "")
                        : call.text("content-type"));
        ObjectContent content = store(exchange, form.content(), bucket, attributes);
        if (form.next()) {
            throw new IOException("it has several files; send one in each request");
        }
        return content;
    }

    /** The S3 API sends the type as a header. */
    private static Map<String, String> attributes(String type) {
        if (type.length() > MAX_CONTENT_TYPE_CHARS || !type.matches("[ -~]*")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the content type must have at most " + MAX_CONTENT_TYPE_CHARS
                            + " printable ASCII characters, such as image/png");
        }
        return type.isEmpty() ? Map.of() : Map.of("content-type", type);
    }

    private ObjectContent store(Exchange exchange, InputStream file, OpenBucket bucket, Map<String, String> attributes)
            throws IOException {
        HashedInput hashed = new HashedInput(file);
        PushbackInputStream content = new PushbackInputStream(hashed);
        int first = content.read();
        if (first < 0) {
            return new ObjectContent(ObjectContent.EMPTY, 0, 0, hashed.etag(), attributes, List.of());
        }
        content.unread(first);
        AddedContent added =
                ObjectBlocks.add(parts.of(ContentWriter.class).get(), exchange, content, bucket.bucket(), List.of());
        return new ObjectContent(
                added.cid(), hashed.size, added.dagBytes(), hashed.etag(), attributes, added.holders());
    }

    /** Counts the bytes, and computes the MD5 hash that S3 clients expect as the ETag. */
    private static final class HashedInput extends BulkInputStream {
        private final InputStream in;
        private final MessageDigest md5;
        private long size;

        HashedInput(InputStream in) {
            this.in = in;
            try {
                md5 = MessageDigest.getInstance("MD5");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("this Java runtime has no MD5", e);
            }
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            if (count > 0) {
                md5.update(target, offset, count);
                size += count;
            }
            return count;
        }

        String etag() {
            return HexFormat.of().formatHex(md5.digest());
        }
    }
}
