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
package org.pinion.ipfsconnector.embedded.routing;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.OutboundHttp;
import org.pinion.common.http.OutboundRequest;
import org.pinion.common.http.OutboundResponse;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/**
 * A client of one delegated HTTP router. Providers, peers and IPNS records back off separately, because many routers serve
 * only one of them. It blocks, so only worker threads may use it.
 *
 * @spec https://specs.ipfs.tech/routing/http-routing-v1/
 */
final class DelegatedRouter {
    private static final OutboundRequest.Limits LIMITS =
            new OutboundRequest.Limits(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofMinutes(2), 4 << 20);
    private static final Duration LONGEST_RETRY_AFTER = Duration.ofMinutes(5);
    private static final int UNPROCESSABLE = 422;
    /**
     * Selects the usable providers: those with bitswap or unknown protocols, and with TCP, QUIC or unknown addresses.
     */
    private static final String FILTERS =
            "?filter-addrs=unknown,tcp,quic-v1&filter-protocols=unknown,transport-bitswap";

    private static final String GATEWAYS = ",transport-ipfs-gateway-http";

    private final URI endpoint;
    private final String filters;
    private final OutboundHttp http = new OutboundHttp(System.getenv());
    private final RouterBackoff providersBackoff;
    private final RouterBackoff peersBackoff;
    private final RouterBackoff ipnsBackoff;
    private volatile String lastFailure = "";

    /**
     * Creates a client.
     *
     * @param endpoint the router's URL, with or without {@code /routing/v1}
     * @param gateways whether HTTP gateways are also wanted as providers
     */
    DelegatedRouter(URI endpoint, boolean gateways, LongSupplier nanoTime) {
        filters = gateways ? FILTERS + GATEWAYS : FILTERS;
        this.endpoint = URI.create(endpoint.toString().replaceAll("/+$", "").replaceAll("/routing/v1$", ""));
        providersBackoff = new RouterBackoff(nanoTime);
        peersBackoff = new RouterBackoff(nanoTime);
        ipnsBackoff = new RouterBackoff(nanoTime);
    }

    /**
     * Finds the providers of a CID.
     *
     * @param more receives each provider as it arrives; returns false to stop reading
     * @throws IOException if the request fails or the router is in backoff; the message names the router
     */
    void findProviders(Cid cid, Predicate<Provider> more) throws IOException {
        ask("/routing/v1/providers/" + cid.toV1() + filters, providersBackoff, more);
    }

    /** Returns the addresses of a peer; empty if the router knows none. Fails as {@link #findProviders} does. */
    List<Multiaddr> findPeer(PeerId peer) throws IOException {
        List<Multiaddr> addresses = new ArrayList<>();
        ask("/routing/v1/peers/" + peer.toCid() + FILTERS, peersBackoff, found -> {
            if (found.id().equals(peer)) {
                addresses.addAll(found.addresses());
            }
            return true;
        });
        return addresses;
    }

    /**
     * Returns the unverified IPNS record of a name, or null if the router has none. Fails as {@link #findProviders} does,
     * and if the router does not serve IPNS records.
     */
    byte @Nullable [] getIpnsRecord(PeerId name) throws IOException {
        List<byte[]> found = new ArrayList<>();
        int status = send(request(ipnsPath(name), IpnsRecord.MEDIA_TYPE), ipnsBackoff, response -> {
            // Any other media type means that there is no record.
            if (response.header("Content-Type").contains(IpnsRecord.MEDIA_TYPE)) {
                found.add(response.body().readNBytes(IpnsRecord.MAX_BYTES + 1));
            }
        });
        if (status == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
            throw new IOException("delegated router " + endpoint + ": it serves no IPNS records");
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Sends an IPNS record. Fails as {@link #findProviders} does, and if the router does not accept it. */
    void putIpnsRecord(IpnsRecord record) throws IOException {
        OutboundRequest request = request(ipnsPath(record.name()), IpnsRecord.MEDIA_TYPE)
                .withBody("PUT", IpnsRecord.MEDIA_TYPE, record.bytes());
        int status = send(request, ipnsBackoff, response -> {});
        if (status != HttpURLConnection.HTTP_OK) {
            throw new IOException(
                    "delegated router " + endpoint + ": it accepts no IPNS records (status " + status + ")");
        }
    }

    private static String ipnsPath(PeerId name) {
        return "/routing/v1/ipns/" + IpnsNames.text(name);
    }

    /** A GET that accepts the media type, or a PUT of a body that has it. */
    private OutboundRequest request(String path, String accept) {
        return OutboundRequest.get(URI.create(endpoint + path), LIMITS).withHeader("Accept", accept);
    }

    /** Reads a response with status 200. */
    private interface ResponseReader {
        void read(OutboundResponse response) throws IOException;
    }

    private void ask(String path, RouterBackoff backoff, Predicate<Provider> more) throws IOException {
        send(request(path, "application/x-ndjson, application/json;q=0.9"), backoff, response -> {
            boolean isPrivate = isPrivate();
            RouterRecords.read(response.body(), provider -> more.test(credible(provider, isPrivate)));
        });
    }

    private int send(OutboundRequest request, RouterBackoff backoff, ResponseReader reader) throws IOException {
        try {
            long begun = backoff.begin();
            int status;
            try {
                status = http.send(request, response -> read(response, reader));
            } catch (IOException e) {
                lastFailure = endpoint + ": " + e.getMessage();
                backoff.failed(begun);
                throw e;
            }
            lastFailure = "";
            backoff.succeeded();
            if (isRefusal(status)) {
                throw new IOException("it responded with status " + status);
            }
            return status;
        } catch (IOException e) {
            throw new IOException("delegated router " + endpoint + ": " + e.getMessage(), e);
        }
    }

    /** Returns the status of a router that works; 404 and 501 mean that it has no records, or none of this kind. */
    private int read(OutboundResponse response, ResponseReader reader) throws IOException {
        int status = response.status();
        if (status == HttpURLConnection.HTTP_OK) {
            reader.read(response);
        } else if (status != HttpURLConnection.HTTP_NOT_FOUND
                && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED
                && !isRefusal(status)) {
            Duration wait = response.retryAfter(LONGEST_RETRY_AFTER);
            List.of(providersBackoff, peersBackoff, ipnsBackoff).forEach(backoff -> backoff.pause(wait));
            String location = response.header("Location");
            throw new IOException(
                    "it responded with status " + status + (location.isEmpty() ? "" : ", redirecting to " + location));
        }
        return status;
    }

    /** Whether the router rejects this one key, which says nothing about other requests. */
    private static boolean isRefusal(int status) {
        return status == HttpURLConnection.HTTP_BAD_REQUEST || status == UNPROCESSABLE;
    }

    /** Behind a proxy, only the proxy may be able to resolve the router's name. */
    private boolean isPrivate() {
        try {
            return !PublicNetwork.contains(InetAddress.getByName(endpoint.getHost()));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /** Removes private addresses from the records of a public router. */
    static Provider credible(Provider provider, boolean isPrivateRouter) {
        return new Provider(
                provider.id(),
                provider.addresses().stream()
                        .filter(address ->
                                isPrivateRouter || PublicNetwork.contains(address) || PublicNetwork.mayResolve(address))
                        .toList(),
                provider.protocols());
    }

    /** Why the last request failed; empty if it did not. Thread-safe. */
    String lastFailure() {
        return lastFailure;
    }

    /** Aborts the running requests, which then fail. Thread-safe. */
    void close() {
        http.close();
    }

    @Override
    public String toString() {
        return endpoint.toString();
    }
}
