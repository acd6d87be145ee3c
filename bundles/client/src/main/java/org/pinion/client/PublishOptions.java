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

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** How a version of a name is stored and published. The name remembers all but the check and the timeout. Immutable. */
public final class PublishOptions {
    /** Keeps the name's options, checks the site, and waits 30 minutes for the copies. */
    public static final PublishOptions DEFAULT = new PublishOptions(QueryString.EMPTY, QueryString.EMPTY);

    /** What an upload needs too, because it chooses the holders. */
    final QueryString storage;

    final QueryString publication;

    private PublishOptions(QueryString storage, QueryString publication) {
        this.storage = storage;
        this.publication = publication;
    }

    /** The number of versions and of their copies. */
    public PublishOptions withRetention(VersionRetention retention) {
        return new PublishOptions(storage.with(retention.query), publication);
    }

    /** Metadata of the version's pin, in addition to what the name remembers. */
    public PublishOptions withMetadata(Map<String, String> metadata) {
        if (metadata.isEmpty()) {
            return this;
        }
        return new PublishOptions(
                storage.with(
                        "metadata",
                        metadata.entrySet().stream().map(PublishOptions::pair).toList()),
                publication);
    }

    /** Only peers that match these terms, each {@code TAG=VALUE} or {@code peer=NAME}. */
    public PublishOptions withRequire(List<String> terms) {
        return new PublishOptions(storage.with("require", String.join(",", terms)), publication);
    }

    /** No peers that match these terms. */
    public PublishOptions withExclude(List<String> terms) {
        return new PublishOptions(storage.with("exclude", String.join(",", terms)), publication);
    }

    /** The tag to spread the copies over. */
    public PublishOptions withSpread(String tag) {
        return new PublishOptions(storage.with("spread", tag), publication);
    }

    /**
     * Remembered options to remove: {@code meta}, {@code meta-KEY}, {@code require}, {@code exclude} or {@code
     * spread}.
     */
    public PublishOptions withCleared(List<String> options) {
        return new PublishOptions(storage.with("clear", String.join(",", options)), publication);
    }

    /** How long resolvers may cache the name; at most 24 hours. */
    public PublishOptions withTtl(Duration ttl) {
        return new PublishOptions(storage, publication.with("ttl", ttl));
    }

    /** Whether {@code /about} serves {@code about.html}; true for a new name. */
    public PublishOptions withCleanUrls(boolean cleanUrls) {
        return new PublishOptions(storage, publication.with("clean-urls", cleanUrls));
    }

    /** Whether missing paths get {@code 404.html}; true for a new name. */
    public PublishOptions withNotFoundPage(boolean notFoundPage) {
        return new PublishOptions(storage, publication.with("not-found-page", notFoundPage));
    }

    /** Whether the name remembers that clients upload hidden files. It does not filter an upload. */
    public PublishOptions withHidden(boolean hidden) {
        return new PublishOptions(storage, publication.with("hidden", hidden));
    }

    /** The hidden names that are published in any case; an empty list clears them. */
    public PublishOptions withIncluded(List<String> names) {
        return new PublishOptions(storage, publication.with("include", names.isEmpty() ? List.of("none") : names));
    }

    /** Whether the site is checked before the name switches. */
    public PublishOptions withCheck(boolean check) {
        return new PublishOptions(storage, publication.with("no-check", !check));
    }

    /** How long to wait for the copies; then the name stays as it was. */
    public PublishOptions withWaitTimeout(Duration timeout) {
        return new PublishOptions(storage, publication.with("wait-timeout", timeout));
    }

    /**
     * Says that the upload began {@code elapsed} ago, when the name had the sequence {@code seen}, or 0 if it had none. The publish then fails
     * with status 409 if one that began later has switched the name first.
     */
    public PublishOptions withStart(Duration elapsed, long seen) {
        return new PublishOptions(storage, publication.with("elapsed", elapsed).with("seen", seen));
    }

    private static String pair(Map.Entry<String, String> entry) {
        if (entry.getKey().contains("=")) {
            throw new IllegalArgumentException("the metadata key " + entry.getKey() + " must not contain =");
        }
        return entry.getKey() + "=" + entry.getValue();
    }
}
