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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/**
 * A client of one delegated HTTP router. Provider and peer lookups back off separately, because many routers serve only
 * one of them. It blocks, so only worker threads may use it.
 *
 * @spec https://specs.ipfs.tech/routing/http-routing-v1/
 */
final class DelegatedRouter {
    private static final long MAX_ANSWER_BYTES = 4 << 20;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int UNPROCESSABLE = 422;
    /**
     * Selects the usable providers: those with bitswap or unknown protocols, and with TCP, QUIC or unknown addresses.
     */
    private static final String FILTERS =
            "?filter-addrs=unknown,tcp,quic-v1&filter-protocols=unknown,transport-bitswap";

    private static final String GATEWAYS = ",transport-ipfs-gateway-http";

    private final URI endpoint;
    private final String filters;
    private final Set<HttpURLConnection> open = ConcurrentHashMap.newKeySet();
    private final RouterBackoff providersBackoff;
    private final RouterBackoff peersBackoff;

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
    }

    /** Limits the size of a response. */
    private static final class Limited extends FilterInputStream {
        private long left = MAX_ANSWER_BYTES;

        Limited(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            if (left <= 0) {
                throw new IOException("the response has more than " + MAX_ANSWER_BYTES + " bytes");
            }
            int read = super.read(target, offset, (int) Math.min(count, left));
            left -= Math.max(read, 0);
            return read;
        }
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

    private void ask(String path, RouterBackoff backoff, Predicate<Provider> more) throws IOException {
        try {
            long begun = backoff.begin();
            int status;
            try {
                status = request(path, more);
            } catch (IOException e) {
                backoff.failed(begun);
                throw e;
            }
            backoff.succeeded();
            if (isRefusal(status)) {
                throw new IOException("it responded with status " + status);
            }
        } catch (IOException e) {
            throw new IOException("delegated router " + endpoint + ": " + e.getMessage(), e);
        }
    }

    /** Returns the status of a router that works; 404 and 501 mean that it has no records, or none of this kind. */
    private int request(String path, Predicate<Provider> more) throws IOException {
        HttpURLConnection connection = OutboundHttp.of(endpoint + path, "application/x-ndjson, application/json;q=0.9");
        open.add(connection);
        try {
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                boolean isPrivate = !PublicNetwork.contains(InetAddress.getByName(endpoint.getHost()));
                try (InputStream body = new Limited(connection.getInputStream())) {
                    RouterRecords.read(body, provider -> more.test(credible(provider, isPrivate)));
                }
            } else if (status != HttpURLConnection.HTTP_NOT_FOUND
                    && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED
                    && !isRefusal(status)) {
                if (status == TOO_MANY_REQUESTS || status == HttpURLConnection.HTTP_UNAVAILABLE) {
                    Duration wait = retryAfter(connection);
                    providersBackoff.retryAfter(wait);
                    peersBackoff.retryAfter(wait);
                }
                String location = connection.getHeaderField("Location");
                throw new IOException("it responded with status " + status
                        + (location == null ? "" : ", redirecting to " + location));
            }
            return status;
        } finally {
            open.remove(connection);
            connection.disconnect();
        }
    }

    /** Whether the router rejects this one key, which says nothing about other requests. */
    private static boolean isRefusal(int status) {
        return status == HttpURLConnection.HTTP_BAD_REQUEST || status == UNPROCESSABLE;
    }

    /** Zero if there is no usable header. A date is compared with the router's own clock. */
    private static Duration retryAfter(HttpURLConnection response) {
        long seconds = response.getHeaderFieldLong("Retry-After", -1);
        if (seconds >= 0) {
            return Duration.ofSeconds(seconds);
        }
        long now = response.getDate();
        return Duration.ofMillis(now == 0 ? 0 : Math.max(0, response.getHeaderFieldDate("Retry-After", now) - now));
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

    /** Aborts the running requests, which then fail. Thread-safe. */
    void close() {
        open.forEach(HttpURLConnection::disconnect);
    }

    @Override
    public String toString() {
        return endpoint.toString();
    }
}
