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
package org.pinion.api.gateway;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.site.HeaderRules;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.SiteFiles;
import org.pinion.common.site.SiteUrl;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.names.SiteOptions;

/**
 * Chooses the response on a host of one of the cluster's names, in this order: a forced rule, a page, any other rule, {@code
 * 404.html}, a listing. For one thread.
 */
final class SiteRouter {
    private static final String NOT_FOUND_PAGE = "404.html";

    private final ContentLookup lookup;
    private final SiteFiles files;
    private final SiteOptions options;
    private final Responses responses;

    /** Sends what the router has chosen. */
    interface Responses {
        void page(SiteFiles.Entry page, int status) throws IOException;

        void redirect(RedirectRules.Match rule) throws IOException;

        /** Redirects to the requested URL with its trailing slash added or removed. */
        void toggleTrailingSlash() throws IOException;

        /** Serves a path without links as the specification says: a listing, or a block that is not UnixFS. */
        void plain(List<String> path) throws IOException;
    }

    SiteRouter(ContentLookup lookup, SiteOptions options, Responses responses) throws IOException {
        this.lookup = lookup;
        this.files = new SiteFiles(lookup, lookup.rootCid());
        this.options = options;
        this.responses = responses;
    }

    /** What the site's {@code _headers} sets for a URL. */
    Map<String, String> headers(SiteUrl url) throws IOException {
        SiteFiles.Entry file = unlessBlocked(HeaderRules.FILE);
        return file == null ? Map.of() : lookup.headers(file.cid()).of(url.path());
    }

    void answer(SiteUrl url) throws IOException {
        RedirectRules rules = rules();
        RedirectRules.Match rule = rules.match(url);
        if (rule != null && rule.isForced()) {
            apply(rule, url);
            return;
        }
        SiteFiles.Entry page = page(url.path());
        boolean isDirectory = page.kind() == SiteFiles.Kind.DIRECTORY;
        if (page.isFile()) {
            if (needsOtherSlash(page, url, rules)) {
                responses.toggleTrailingSlash();
            } else {
                responses.page(page, 200);
            }
        } else if ((page.kind() == SiteFiles.Kind.OTHER && lookup.exists(page.realPath()))
                || (isDirectory && !options.cleanUrls())) {
            responses.plain(page.realPath());
        } else if (rule != null) {
            apply(rule, url);
        } else if (!sentNotFoundPage(404)) {
            if (!isDirectory) {
                throw notFound(404, url);
            }
            responses.plain(page.realPath());
        }
    }

    /** Refuses a page if any path that leads to it here is blocked, also one without {@code index.html} or {@code .html}. */
    private SiteFiles.Entry page(String path) throws IOException {
        List<String> names = IpfsPath.split(path);
        SiteFiles.Entry page = files.page(names, path.endsWith("/"), options.cleanUrls());
        lookup.check(page);
        if (!page.paths().get(0).equals(names)) {
            lookup.check(files.find(names));
        }
        return page;
    }

    /** The relative links of an index need the trailing slash, and those of {@code about.html} its absence. */
    private static boolean needsOtherSlash(SiteFiles.Entry page, SiteUrl url, RedirectRules rules) {
        List<String> found = page.paths().get(0);
        List<String> names = url.names();
        boolean isIndex = found.size() > names.size();
        if (found.equals(names) || isIndex == url.path().endsWith("/")) {
            return false;
        }
        // A forced rule for the other spelling would send the client back here.
        String other = "/" + String.join("/", names) + (isIndex ? "/" : "");
        RedirectRules.Match back = rules.match(new SiteUrl(url.origin(), other, url.rawQuery()));
        return back == null || !back.isForced();
    }

    private void apply(RedirectRules.Match rule, SiteUrl url) throws IOException {
        if (rule.isRedirect()) {
            responses.redirect(rule);
            return;
        }
        SiteFiles.Entry page = page(rule.path());
        int errorStatus = rule.status() == 200 ? 404 : rule.status();
        if (page.isFile()) {
            responses.page(page, rule.status());
        } else if (!sentNotFoundPage(errorStatus)) {
            throw notFound(errorStatus, url);
        }
    }

    private boolean sentNotFoundPage(int status) throws IOException {
        SiteFiles.Entry page = options.notFoundPage() ? unlessBlocked(NOT_FOUND_PAGE) : null;
        if (page != null) {
            responses.page(page, status);
        }
        return page != null;
    }

    private static HttpStatusException notFound(int status, SiteUrl url) {
        return new HttpStatusException(status, "this site has no page " + url.path());
    }

    private RedirectRules rules() throws IOException {
        SiteFiles.Entry file = unlessBlocked(RedirectRules.FILE);
        return file == null ? RedirectRules.NONE : lookup.rules(file.cid(), RedirectRules.Dialect.NETLIFY);
    }

    /** A blocked file that the client did not request counts as absent, so that it does not block the rest of the site. */
    private SiteFiles.@Nullable Entry unlessBlocked(String name) throws IOException {
        try {
            SiteFiles.Entry file = files.find(List.of(name));
            if (!file.isFile()) {
                return null;
            }
            lookup.check(file);
            return file;
        } catch (HttpStatusException e) {
            if (e.status() == 410) {
                return null;
            }
            throw e;
        }
    }
}
