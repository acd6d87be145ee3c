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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.client.upload.MultipartBody;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.PinVersion;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.flow.Cursor;

/**
 * Replaces the content of a named pin, and manages its versions. The name is the caller's own. A call that a concurrent one has overtaken
 * fails with the code 409. See {@link ClusterTopics} for threads and other errors.
 */
public final class VersionCalls {

    private final HttpTransport http;
    private final DocumentCalls calls;

    /**
     * The result of an upload.
     *
     * @param version its number, such as {@code v2}
     * @param message says what was stored and released, for people
     */
    public record Replaced(Cid cid, String version, String message) {}

    VersionCalls(HttpTransport http) {
        this.http = http;
        calls = new DocumentCalls(http);
    }

    /** The kept versions of all names that the caller may see, by name. */
    public Cursor<PinVersion> list() {
        return calls.request("GET", "/versions").cursor(PinVersion.class);
    }

    /** The kept versions of all sites that the caller may see. */
    public List<PinVersion> listOfSites() {
        return ofSite("GET", "/versions").list(PinVersion.class);
    }

    /** Switches a site back to a version such as {@code v2}, even if a pin has its name too. */
    public PublishProgress rollBackSite(String site, String version, Duration timeout) {
        return switchBack(
                ofSite("POST", "/versions/rollback").with("name", site).with("version", version), timeout);
    }

    /** Releases a version of a site that is not the live one, even if a pin has its name too. */
    public CommandResult removeOfSite(String site, Cid content) {
        return ofSite("DELETE", "/versions")
                .with("name", site)
                .with("version", content)
                .one(CommandResult.class);
    }

    private DocumentRequest ofSite(String method, String route) {
        return calls.request(method, route).with("site", true);
    }

    /** Those of {@link #list()} that have some content. */
    public List<PinVersion> list(Cid content) {
        return calls.request("GET", "/versions").with("cid", content).list(PinVersion.class);
    }

    /** The versions of a name and the attempts to make one, newest first. A caller who sees all pins gets those of every user. */
    public List<PinVersion> history(String name) {
        return calls.request("GET", "/versions").with("name", name).list(PinVersion.class);
    }

    /**
     * As {@link ClusterClient#add}, but returns when the content is stored and is the live version of the name in {@code params}. Nothing is
     * sent to a peer of IPFS Cluster.
     */
    public Replaced replace(
            AddSource source, AddParams params, ReplaceOptions options, Executor sender, AddOutput output)
            throws IOException {
        http.release().requirePinion("keep versions");
        BooleanSupplier isIncomplete = options.isIncomplete;
        List<Replaced> results = new ArrayList<>();
        QueryString query = options.query.with("replace", true).with("merge", options.merges);
        String target = "/add" + query.encoded() + "&" + Queries.of(params);
        ResumableUpload.Request request = (changed, body, lines) -> {
            if (isIncomplete != null && body instanceof MultipartBody parts) {
                parts.markIncompleteIf(isIncomplete);
            }
            http.add(changed.apply(target), body, sender, lines, in -> readLine(in, results));
        };
        ResumableUpload.run(http, source, params, request, output);
        if (results.isEmpty()) {
            throw new ApiException(
                    0,
                    "the response to the add ended before the name was switched, so the outcome is unknown; \"versions ls\" shows it");
        }
        return results.get(results.size() - 1);
    }

    private static AddOutput.Added readLine(JsonIn in, List<Replaced> results) throws IOException {
        var extra = new Object() {
            String version = "";
            String message = "";
            long code;
        };
        AddOutput.Added line = in.read(AddOutput.Added.class, field -> {
            switch (field) {
                case "version" -> extra.version = in.text();
                case "message" -> extra.message = in.text();
                case "code" -> extra.code = in.number();
                default -> {
                    // A later release may add fields.
                }
            }
        });
        if (extra.code != 0) {
            throw new ApiException((int) extra.code, extra.message);
        }
        Cid cid = line.cid();
        if (cid != null && !extra.version.isEmpty()) {
            results.add(new Replaced(cid, extra.version, extra.message));
        }
        return line;
    }

    /** Pins content that an IPFS node has, with the options of the live version, and returns when it has replaced that. */
    public PublishProgress replace(
            String name, Cid content, ReplaceOptions options, Consumer<? super PublishProgress> progress) {
        return calls.request("POST", "/versions")
                .with("name", name)
                .with("cid", content)
                .with(options.query)
                .await(PublishProgress.class, PublishProgress::switched, progress);
    }

    /** Switches a name back to its previous version, unless the wait for its copies exceeds the timeout. */
    public PublishProgress rollBack(String name, Duration timeout) {
        return switchBack(calls.request("POST", "/versions/rollback").with("name", name), timeout);
    }

    /** Switches a name back to a kept version such as {@code v2}, or to the one with that CID. */
    public PublishProgress rollBack(String name, String version, Duration timeout) {
        return switchBack(
                calls.request("POST", "/versions/rollback").with("name", name).with("version", version), timeout);
    }

    /** Switches to a listed version. That of another user needs the role {@code manage}. */
    public PublishProgress rollBack(PinVersion version, Duration timeout) {
        return switchBack(about(version, calls.request("POST", "/versions/rollback")), timeout);
    }

    private static PublishProgress switchBack(DocumentRequest request, Duration timeout) {
        return request.with("wait-timeout", timeout)
                .await(PublishProgress.class, PublishProgress::switched, progress -> {});
    }

    /** Releases all versions of a name. Content that has other owners stays pinned. */
    public CommandResult remove(String name) {
        return calls.request("DELETE", "/versions").with("name", name).one(CommandResult.class);
    }

    /** Releases the caller's version or plain pin that has a name and some content. */
    public CommandResult remove(String name, Cid content) {
        return calls.request("DELETE", "/versions")
                .with("name", name)
                .with("version", content)
                .one(CommandResult.class);
    }

    /** Releases a listed version. That of another user needs the role {@code manage}. */
    public CommandResult remove(PinVersion version) {
        return about(version, calls.request("DELETE", "/versions")).one(CommandResult.class);
    }

    private static DocumentRequest about(PinVersion version, DocumentRequest request) {
        request.with("name", version.name())
                .with("version", version.cid())
                .with("operator", version.user().isEmpty());
        return version.user().isEmpty() ? request : request.with("user", version.user());
    }
}
