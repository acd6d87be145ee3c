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
package org.pinion.api.restapi.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.common.features.InstalledFeatures;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.toolkit.internal.FeatureChanges;
import org.pinion.toolkit.internal.RemoteAccess;

/** Installs the S3 API on this peer, and gives it a section in service.json. Thread-safe; blocks. */
final class LocalS3 {
    static final String API = "s3";

    private static final String SECTION = "api.s3";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 200;
    private static final int MAX_REMOTE_POLLS = 100;

    private final Part<HttpListening> listening;
    private final Part<LiveConfig> config;
    private final Part<ClusterConfig> cluster;
    private final Part<LocalPrivacy> privacy;
    private final Part<FeatureChanges> features;
    private final Part<RemoteAccess> remote;

    /** {@code listen} is empty to keep the address. */
    record Enable(String listen, boolean allowPublic) {
        /** The effect of this request after an earlier one. */
        Enable after(Enable earlier) {
            return new Enable(listen.isEmpty() ? earlier.listen : listen, allowPublic || earlier.allowPublic);
        }
    }

    record Change(
            @DocumentField(optional = true) @Nullable String httpListenMultiaddress,
            @DocumentField(optional = true) @Nullable Boolean allowPublic) {}

    /** The key of the section that matters here. */
    record Section(@DocumentField(optional = true) boolean allowPublic) {}

    LocalS3(Parts parts) {
        listening = parts.of(HttpListening.class, "(pinion.api=" + API + ")");
        config = parts.of(LiveConfig.class);
        cluster = parts.of(ClusterConfig.class);
        privacy = parts.of(LocalPrivacy.class);
        features = parts.of(FeatureChanges.class);
        remote = parts.of(RemoteAccess.class);
    }

    /** Returns when the API listens. */
    synchronized void enable(Enable request) {
        check(request);
        install();
        if (section().isEmpty() || request.allowPublic() || !request.listen().isEmpty()) {
            apply(request);
        }
        awaitListener();
        awaitRemoteListener();
    }

    /** A section that the peer's operator has written stays as it is. */
    synchronized void enableUnlessConfigured(Enable request) {
        check(request);
        install();
        if (section().isEmpty()) {
            apply(request);
        }
    }

    private void check(Enable request) {
        if (cluster.get().settings().followerMode()) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "a follower has no buckets; use a member that can write");
        }
        boolean allowsPublic =
                request.allowPublic() || section().filter(Section::allowPublic).isPresent();
        if (!allowsPublic && privacy.get().ofContent().isPublic()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "this cluster is public, so anybody could fetch the objects from IPFS; make it private with"
                            + " \"config set cluster.private true\", or accept that with --allow-public");
        }
    }

    private void install() {
        if (InstalledFeatures.lacks(LocalS3.class, "pinion-api-s3")) {
            features.get().installShipped("pinion-s3");
        }
    }

    private void apply(Enable request) {
        Change change =
                new Change(request.listen().isEmpty() ? null : request.listen(), request.allowPublic() ? true : null);
        String json = new String(Documents.toJson(change), StandardCharsets.UTF_8);
        config.get().set(SECTION, json);
        try {
            config.get().save(SECTION, json);
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the API runs until the next start, because service.json cannot be saved: " + e.getMessage(),
                    e);
        }
    }

    private Optional<Section> section() {
        try {
            return Optional.of(
                    Documents.fromJson(config.get().show(SECTION).getBytes(StandardCharsets.UTF_8), Section.class));
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The server opens the listener in the background. */
    private void awaitListener() {
        if (!poll(
                MAX_POLLS,
                () -> state().stream()
                        .flatMap(state -> state.addresses().stream())
                        .anyMatch(address -> address.has("tcp")))) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the S3 API does not listen on TCP"
                            + state().flatMap(HttpListening::failure)
                                    .map(": "::concat)
                                    .orElse("") + "; give it an address with --listen");
        }
    }

    private Optional<HttpListening> state() {
        return Optional.ofNullable(listening.now());
    }

    /** If that listener does not open, the advice for the API's other address says so. */
    private void awaitRemoteListener() {
        RemoteAccess access = remote.now();
        if (access != null && access.url("restapi", "").isPresent()) {
            poll(MAX_REMOTE_POLLS, () -> access.url(API, "").isPresent());
        }
    }

    private static boolean poll(int maxPolls, BooleanSupplier condition) {
        for (int poll = 0; poll < maxPolls && Waits.pause(POLL_INTERVAL, new CompletableFuture<>()); poll++) {
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}
