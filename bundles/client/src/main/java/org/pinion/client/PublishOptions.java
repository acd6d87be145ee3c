package org.pinion.client;

import java.time.Duration;
import java.util.List;

/** How a version of a name is published. Immutable. */
public final class PublishOptions {
    /** Keeps the name's options, checks the site, and waits 30 minutes for the copies. */
public static final PublishOptions DEFAULT = new PublishOptions(QueryString.EMPTY);

final QueryString query;

private PublishOptions(QueryString query) { this.query = query; }

    /** The number of versions and of their copies. */
public PublishOptions withRetention(VersionRetention retention) { return new PublishOptions(query.with(retention.query)); }

    /** How long resolvers may cache the name; at most 24 hours. */
public PublishOptions withTtl(Duration ttl) { return new PublishOptions(query.with("ttl", ttl)); }

    /** Whether {@code /about} serves {@code about.html}; true for a new name. */
public PublishOptions withCleanUrls(boolean cleanUrls) { return new PublishOptions(query.with("clean-urls", cleanUrls)); }

    /** Whether missing paths get {@code 404.html}; true for a new name. */
public PublishOptions withNotFoundPage(boolean notFoundPage) { return new PublishOptions(query.with("not-found-page", notFoundPage)); }

    /** Whether the name remembers that clients upload hidden files. It does not filter an upload. */
public PublishOptions withHidden(boolean hidden) { return new PublishOptions(query.with("hidden", hidden)); }

    /** The hidden names that are published in any case; an empty list clears them. */
public PublishOptions withIncluded(List<String> names) { return new PublishOptions(query.with("include", names.isEmpty() ? List.of("none") : names)); }

    /** Whether the site is checked before the name switches. */
public PublishOptions withCheck(boolean check) { return new PublishOptions(query.with("no-check", !check)); }

    /** How long to wait for the copies; then the name stays as it was. */
public PublishOptions withWaitTimeout(Duration timeout) { return new PublishOptions(query.with("wait-timeout", timeout)); }
}
