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
package org.pinion.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyFormat;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.ExportedNameKey;
import org.pinion.json.model.names.ImportedNameKey;
import org.pinion.json.model.names.Name;
import org.pinion.json.model.names.NameKeyFile;
import org.pinion.json.model.names.NameUpload;
import org.pinion.json.model.names.NameVersion;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddSource;

/**
 * Publishes content under names, and manages their versions and keys. See {@link ClusterTopics} for threads and
 * errors.
 */
public final class PublishingCalls {
    private final DocumentCalls calls;

    PublishingCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The names that the caller may see. */
    public List<Name> list() {
        return calls.request("GET", "/names").list(Name.class);
    }

    /** One name. */
    public Name get(String name) {
        return calls.request("GET", "/names/{name}", name).one(Name.class);
    }

    /** The versions of a name and the attempts to publish one, newest first. */
    public List<NameVersion> history(String name) {
        return calls.request("GET", "/names/{name}/versions", name).list(NameVersion.class);
    }

    /**
     * Stores one directory or file for a new version. The content is not pinned until it is published.
     *
     * @param options those with which it will be published
     * @param sender reads and sends the files on another thread than the caller's
     * @throws IOException if the files cannot be read
     */
    public NameUpload upload(String name, AddSource files, PublishOptions options, Executor sender) throws IOException {
        return content(name, options)
                .upload(files, UploadParams.ofVersion(PinOptions.NONE, "unixfs", false), sender, NameUpload.class);
    }

    /** As {@link #upload}, for one file that is a CAR archive. */
    public NameUpload uploadCar(String name, AddSource archive, PublishOptions options, Executor sender)
            throws IOException {
        return content(name, options)
                .with("car", true)
                .upload(archive, UploadParams.ofVersion(PinOptions.NONE, "car", false), sender, NameUpload.class);
    }

    /** Pins content, and returns when it has its copies and the name points to it. */
    public PublishProgress publish(
            String name, Cid content, PublishOptions options, Consumer<? super PublishProgress> progress) {
        return awaitSwitch(version(name, content, options), progress);
    }

    /** Publishes an upload in the same way, and prefers the peers that have its blocks. */
    public PublishProgress publish(
            NameUpload upload, PublishOptions options, Consumer<? super PublishProgress> progress) {
        DocumentRequest request = version(upload.name(), upload.cid(), options);
        return awaitSwitch(
                upload.allocations().isEmpty() ? request : request.with("holder", upload.allocations()), progress);
    }

    /** Switches a name back to its previous version, unless the wait for its copies exceeds the timeout. */
    public PublishProgress rollBack(String name, Duration timeout, Consumer<? super PublishProgress> progress) {
        return awaitSwitch(reversal(name, timeout), progress);
    }

    /** Switches a name back to a version such as {@code v2}, or to the version with that CID. */
    public PublishProgress rollBack(
            String name, String version, Duration timeout, Consumer<? super PublishProgress> progress) {
        return awaitSwitch(reversal(name, timeout).with("cid", version), progress);
    }

    /** Stops publishing a name and releases its versions; its key stays. */
    public CommandResult remove(String name) {
        return calls.request("DELETE", "/names/{name}", name).one(CommandResult.class);
    }

    /**
     * Makes a private key, as {@code ipfs key export} writes it, the primary key of a name.
     *
     * @param sequence the last sequence that the key signed, in case the network does not have its record; or 0
     */
    public ImportedNameKey importKey(String name, NameKeyFile key, long sequence) {
        return calls.request("POST", "/names/{name}/key", name)
                .with("sequence", sequence)
                .send(key, ImportedNameKey.class);
    }

    /** The private key of a name. Do not log it. */
    public ExportedNameKey exportKey(String name, KeyFormat format) {
        return calls.request("POST", "/names/{name}/key/export", name)
                .with("format", format.text())
                .one(ExportedNameKey.class);
    }

    /** Deletes the key of a removed name; its address is lost for good. */
    public CommandResult removeKey(String name) {
        return calls.request("DELETE", "/names/{name}/key", name).one(CommandResult.class);
    }

    private DocumentRequest content(String name, PublishOptions options) {
        return calls.request("POST", "/names/{name}/content", name).with(options.storage);
    }

    private DocumentRequest version(String name, Cid content, PublishOptions options) {
        return calls.request("POST", "/names/{name}/versions", name)
                .with("cid", content)
                .with(options.storage)
                .with(options.publication);
    }

    private DocumentRequest reversal(String name, Duration timeout) {
        return calls.request("POST", "/names/{name}/rollback", name).with("wait-timeout", timeout);
    }

    private static PublishProgress awaitSwitch(DocumentRequest request, Consumer<? super PublishProgress> progress) {
        return request.await(PublishProgress.class, PublishProgress::switched, progress);
    }
}
