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
package org.pinion.config.file;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.common.http.OutboundHttp;
import org.pinion.common.http.OutboundRequest;
import org.pinion.common.http.OutboundResponse;
import org.pinion.common.text.TextFile;
import org.pinion.spi.ClusterException;

/** Fetches the configuration from the URL in the {@code source} key of service.json, with limits on time and size. */
public final class RemoteConfigSource {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_ERROR_BYTES = 1000;

    /** The status codes of a gateway that is overloaded or cannot find the content yet. */
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    private final Duration timeout;

    /** @param timeout the timeout for the whole download */
    RemoteConfigSource(Duration timeout) {
        this.timeout = timeout;
    }

    /** The source is unreachable or temporarily unavailable; a later attempt may succeed. */
    public static final class SourceUnavailableException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        public SourceUnavailableException(String source, String reason, @Nullable Exception cause) {
            super("could not fetch configuration from source: " + source + ": " + reason, cause);
        }
    }

    /**
     * Downloads the text at a URL.
     *
     * @throws SourceUnavailableException if the source is unavailable now
     * @throws IllegalArgumentException if the response is unusable
     */
    String text(String source) {
        if (source.startsWith("/")) {
            throw new SourceUnavailableException(source, "only ipfs-cluster-follow can fetch an IPFS path", null);
        }
        OutboundRequest request = OutboundRequest.get(
                        URI.create(source),
                        new OutboundRequest.Limits(CONNECT_TIMEOUT, IDLE_TIMEOUT, timeout, ServiceFile.MAX_BYTES))
                .followingRedirects();
        try (OutboundHttp http = new OutboundHttp(System.getenv())) {
            // On another thread, so that an interrupt or the timeout ends the wait at once.
            return Waits.await(
                    http.sendAsync(request, CompletableFuture::runAsync, response -> read(source, response)),
                    timeout.multipliedBy(2),
                    "the download");
        } catch (ClusterException e) {
            throw e.getCause() instanceof RuntimeException unusable
                    ? unusable
                    : new SourceUnavailableException(source, e.getMessage(), e);
        }
    }

    private static String read(String source, OutboundResponse response) throws IOException {
        if (response.status() >= 300) {
            String text = new String(response.body().readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
            String reason = "unsuccessful request (" + response.status() + "): " + text.strip();
            throw TEMPORARY.contains(response.status())
                    ? new SourceUnavailableException(source, reason, null)
                    : new IllegalArgumentException(reason);
        }
        try {
            return TextFile.decode(response.body().readAllBytes());
        } catch (OutboundResponse.ResponseTooLargeException e) {
            throw new IllegalArgumentException(source + ": larger than " + ServiceFile.MAX_BYTES + " bytes", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
        }
    }
}
