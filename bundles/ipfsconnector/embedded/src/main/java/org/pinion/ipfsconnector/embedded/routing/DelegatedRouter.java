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
import java.io.OutputStream;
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
import org.jspecify.annotations.Nullable;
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
    private final RouterBackoff ipnsBackoff;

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

    /**
     * Returns the unverified IPNS record of a name, or null if the router has none. Fails as {@link #findProviders} does,
     * and if the router does not serve IPNS records.
     */
    byte @Nullable [] getIpnsRecord(PeerId name) throws IOException {
        List<byte[]> found = new ArrayList<>();
        int status = send(new Request(ipnsPath(name), IpnsRecord.MEDIA_TYPE, null), ipnsBackoff, response -> {
            // Any other media type means that there is no record.
            if (String.valueOf(response.getContentType()).contains(IpnsRecord.MEDIA_TYPE)) {
                try (InputStream body = response.getInputStream()) {
                    found.add(body.readNBytes(IpnsRecord.MAX_BYTES + 1));
                }
            }
        });
        if (status == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
            throw new IOException("delegated router " + endpoint + ": it serves no IPNS records");
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Sends an IPNS record. Fails as {@link #findProviders} does, and if the router does not accept it. */
    void putIpnsRecord(IpnsRecord record) throws IOException {
        Request request = new Request(ipnsPath(record.name()), IpnsRecord.MEDIA_TYPE, record.bytes());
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
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Request(String path, String mediaType, byte @Nullable [] body) {}

    /** Reads a response with status 200. */
    private interface ResponseReader {
        void read(HttpURLConnection response) throws IOException;
    }

    private void ask(String path, RouterBackoff backoff, Predicate<Provider> more) throws IOException {
        send(new Request(path, "application/x-ndjson, application/json;q=0.9", null), backoff, response -> {
            boolean isPrivate = !PublicNetwork.contains(InetAddress.getByName(endpoint.getHost()));
            try (InputStream body = new Limited(response.getInputStream())) {
                RouterRecords.read(body, provider -> more.test(credible(provider, isPrivate)));
            }
        });
    }

    private int send(Request request, RouterBackoff backoff, ResponseReader reader) throws IOException {
        try {
            long begun = backoff.begin();
            int status;
            try {
                status = exchange(request, reader);
            } catch (IOException e) {
                backoff.failed(begun);
                throw e;
            }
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
    private int exchange(Request request, ResponseReader reader) throws IOException {
        HttpURLConnection connection = OutboundHttp.of(endpoint + request.path, request.mediaType);
        open.add(connection);
        try {
            byte[] body = request.body;
            if (body != null) {
                connection.setRequestMethod("PUT");
                connection.setRequestProperty("Content-Type", request.mediaType);
                connection.setDoOutput(true);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                reader.read(connection);
            } else if (status != HttpURLConnection.HTTP_NOT_FOUND
                    && status != HttpURLConnection.HTTP_NOT_IMPLEMENTED
                    && !isRefusal(status)) {
                if (status == TOO_MANY_REQUESTS || status == HttpURLConnection.HTTP_UNAVAILABLE) {
                    Duration wait = retryAfter(connection);
                    List.of(providersBackoff, peersBackoff, ipnsBackoff).forEach(backoff -> backoff.retryAfter(wait));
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
