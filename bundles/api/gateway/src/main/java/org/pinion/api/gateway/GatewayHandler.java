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
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.ContentResponse;
import org.pinion.api.common.Download;
import org.pinion.api.common.RequestDeadline;
import org.pinion.api.gateway.GatewaySettings.Scope;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.ObjectNames;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.ShareLinks;

/** Takes a request from its host to its content: redirects, names, the denylist and the scope. Thread-safe; blocks. */
final class GatewayHandler {
    private static final String RECORD_ROUTE = "/routing/v1/ipns/";
    private static final Pattern BARE_ROOT = Pattern.compile("/ip[fn]s/[^/]+");

    /** The empty block, for which clients ask to see whether a server is a trustless gateway. */
    private static final Multihash PROBE = Multihash.identity(new byte[0]);

    private final GatewayServices services;
    private final HostRouter hosts;
    private final PinnedContent pinned;
    private final BlockCache fetched;
    private final LookupCache lookups = new LookupCache(LookupCache.ENTRIES);

    GatewayHandler(GatewayServices services, BlockCache fetched, Executors executors) {
        this.services = services;
        this.fetched = fetched;
        hosts = new HostRouter(services.resolver(), executors);
        pinned = new PinnedContent(services);
    }

    static boolean isOnlyIfCached(Exchange.Request request) {
        return request.header("cache-control").orElse("").contains("only-if-cached");
    }

    /** Clients recognize a gateway by 200 or 412 for such a request. It gets no page, so it needs no origin and no trailing slash. */
    static boolean isCacheProbe(Exchange.Request request) {
        return request.method().equals("HEAD") && isOnlyIfCached(request);
    }

    /** Whether a request stays within a listed site or a name of the cluster, given that no unlisted host is looked up. Never blocks. */
    boolean isPublished(Exchange.Request request, GatewaySettings settings) {
        IpfsPath path;
        try {
            Mount mount = HostRouter.listedMount(RequestHost.of(request, false), request.path(), settings);
            path = GatewayPath.of(mount == null ? Mount.PATH_GATEWAY : mount, request.path())
                    .parsed();
        } catch (HttpStatusException malformed) {
            return false;
        }
        ClusterNames names = services.clusterNames().now();
        return path.namespace() == IpfsPath.Namespace.IPNS
                && (settings.sites().containsKey(path.rootText())
                        || (names != null
                                && IpnsNames.parse(path.rootText())
                                        .flatMap(key -> names.siteOptions(key))
                                        .isPresent()));
    }

    void answer(Download download, RequestHost host, GatewaySettings settings, RequestDeadline deadline)
            throws IOException {
        Exchange exchange = download.exchange();
        Exchange.Request request = exchange.request();
        if (LinkPath.matches(request)) {
            answerLink(download, host, settings.inClusterScope(), deadline);
            return;
        }
        Mount mount = hosts.mount(host, request.path(), settings, deadline);
        if (request.method().equals("PUT") && (mount.isIsolated() || settings.scope() != Scope.ALL)) {
            throw new HttpStatusException(403, "this gateway does not accept IPNS records");
        }
        if (GatewayRedirects.toCanonicalUrl(exchange, mount)) {
            return;
        }
        GatewayNames names =
                new GatewayNames(services, settings, services.node().denylist(), deadline);
        if (!mount.isIsolated() && DelegatedRoutingRequest.matches(exchange)) {
            checkRouting(request, settings, names);
            DelegatedRoutingRequest.answer(exchange, services.node(), deadline);
            return;
        }
        GatewayPath path = GatewayPath.of(mount, request.path());
        ResponseFormat format = ResponseFormat.of(request);
        if (!mount.isIsolated()
                && !format.kind().isVerifiable()
                && !isCacheProbe(request)
                && settings.subdomainHosts().contains(host.name())) {
            GatewayRedirects.toSubdomain(exchange, host, path.parsed());
            return;
        }
        if (GatewayRedirects.toCanonicalRoot(exchange, host, mount, path.parsed())) {
            return;
        }
        if (format.kind() == ResponseFormat.Kind.IPNS_RECORD) {
            GatewayRequest.contentLocation(exchange, format);
            sendRecord(download, names.record(path.parsed()), deadline.epochSeconds());
            return;
        }
        if (!mount.isIsolated()
                && request.header("service-worker").orElse("").equals("script")
                && BARE_ROOT.matcher(GatewayRedirects.rawPath(request)).matches()) {
            // The service worker of one root would intercept the requests for all other roots under /ipfs/.
            throw new HttpStatusException(400, "navigator.serviceWorker: registration is not allowed for this scope");
        }
        SiteRoot root = names.resolve(path.parsed());
        root.check(services.node().denylist(), path.names());
        Cid cid = root.path().root();
        ReadGuard reads = services.node().reads();
        if (reads.restricts(exchange.caller()) && !isPublished(request, settings)) {
            reads.require(exchange.caller(), cid);
        }
        Pin pin = settings.scope() == Scope.CLUSTER && !cid.multihash().equals(PROBE)
                ? requirePin(cid, isOnlyIfCached(request))
                : null;
        sendContent(
                download,
                new GatewayRequest.Target(host, mount, path, root, format, deadline.epochSeconds()),
                pin,
                settings,
                deadline);
    }

    /** The root is the shared CID and not the path to it, so no response has a block or the CID of a parent folder. */
    private void answerLink(Download download, RequestHost host, GatewaySettings settings, RequestDeadline deadline)
            throws IOException {
        Exchange exchange = download.exchange();
        LinkPath link = new LinkPath(exchange.request().path());
        ShareLinks.Grant grant = services.links().get().verify(link.secret);
        if (!grant.label().equals(link.label)) {
            throw new HttpStatusException(
                    404, "this address is outside of what the link shares, or the link was altered");
        }
        ResponseFormat format = ResponseFormat.of(exchange.request());
        if (format.kind() == ResponseFormat.Kind.IPNS_RECORD) {
            throw new HttpStatusException(400, "a link has no IPNS record; request another format");
        }
        Mount mount = Mount.link(grant);
        GatewayPath path = GatewayPath.of(mount, link.below);
        IpfsPath shared = IpfsPath.parse(mount.root());
        SiteRoot root = new SiteRoot(shared, List.of(grant.source(), shared), Duration.ZERO, null);
        root.check(services.node().denylist(), path.names());
        sendContent(
                download,
                new GatewayRequest.Target(host, mount, path, root, format, deadline.epochSeconds()),
                requireSharedPin(grant),
                settings,
                deadline);
    }

    /** A link serves nothing while its content is unpinned, although the blocks stay until the garbage is collected. */
    private @Nullable Pin requireSharedPin(ShareLinks.Grant grant) {
        // An empty object has no blocks, and no pin that could serve it until that of the link has been committed.
        if (grant.cid().equals(ObjectNames.EMPTY)) {
            return null;
        }
        Pin pin = PinnedContent.rootPin(services.pins().get(), grant.pin());
        if (pin == null) {
            throw new HttpStatusException(404, ShareLinks.UNPINNED);
        }
        return pin;
    }

    private void checkRouting(Exchange.Request request, GatewaySettings settings, GatewayNames names) {
        if (request.path().startsWith(RECORD_ROUTE)) {
            String name = request.path().substring(RECORD_ROUTE.length());
            IpnsNames.parse(name).ifPresent(key -> services.node().denylist().check(IpnsNames.path(key)));
            names.requireInScope(name);
        } else if (settings.scope() == Scope.CLUSTER) {
            throw new HttpStatusException(
                    403, "this gateway serves only what the cluster pins, and looks up nothing else");
        }
    }

    private static void sendRecord(Download download, IpnsRecord record, long nowSeconds) throws IOException {
        byte[] bytes = record.bytes();
        long seconds = Math.max(
                0, Math.min(record.ttl().toSeconds(), record.validUntil().getEpochSecond() - nowSeconds));
        ContentResponse response = new ContentResponse(
                download, "\"" + Multihash.sha256(bytes).base58() + "\"", "public, max-age=" + seconds, null);
        if (!response.sendIfNotModified()) {
            response.header("Content-Type", IpnsRecord.MEDIA_TYPE)
                    .header("X-Content-Type-Options", "nosniff")
                    .disposition(true, IpnsNames.text(record.name()) + ".ipns-record")
                    .send(bytes);
        }
    }

    /** @param pin the pin that contains the root; null if the scope needs none */
    private void sendContent(
            Download download,
            GatewayRequest.Target target,
            @Nullable Pin pin,
            GatewaySettings settings,
            RequestDeadline deadline)
            throws IOException {
        Exchange exchange = download.exchange();
        Denylist denylist = services.node().denylist();
        Cid root = target.root().path().root();
        boolean cachedOnly = isOnlyIfCached(exchange.request());
        // A response without a body reads no content, so only its lookups show that the blocks are available.
        boolean rereads = cachedOnly
                || exchange.request().method().equals("HEAD")
                || (pin != null && !PinnedContent.isRecursive(pin));
        GatewayBlocks origin = new GatewayBlocks(services, settings, fetched, root);
        download.onEnd(origin::close);
        BlockFetcher fetcher =
                download.keep(new BlockFetcher(origin, deadline, cachedOnly || settings.scope() == Scope.LOCAL));
        BlockFetcher local = download.keep(new BlockFetcher(origin, deadline, true));
        BlockSource blocks = pin == null ? fetcher : pinned.within(pin, fetcher);
        if (target.mount().isLink()) {
            String secret = new LinkPath(exchange.request().path()).secret;
            blocks = new RecheckedBlocks(blocks, () -> services.links().get().verify(secret), deadline::now);
        }
        BlockSource linked = pin == null ? blocks : pinned.remembering(pin, blocks);
        ContentReads reads = new ContentReads(blocks, linked, local, rereads ? LookupCache.NONE : lookups, denylist);
        new GatewayRequest(download, target, reads).answer();
    }

    /** Content outside the scope counts as not cached, whether or not the node stores it. */
    private Pin requirePin(Cid root, boolean cachedOnly) {
        try {
            return pinned.require(root);
        } catch (HttpStatusException e) {
            throw cachedOnly ? new HttpStatusException(412, String.valueOf(e.getMessage())) : e;
        }
    }
}
