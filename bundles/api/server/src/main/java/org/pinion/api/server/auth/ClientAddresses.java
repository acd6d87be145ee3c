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
package org.pinion.api.server.auth;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Exchange;

/** Finds the address of a request's client, also behind trusted reverse proxies. Pure. */
final class ClientAddresses {
    private static final Pattern LITERAL = Pattern.compile("[0-9a-fA-F:.]{2,45}");
    private static final String LOOPBACK = "127.0.0.1";

    /** One subscriber gets at least a /64 network. */
    private static final int IPV6_NETWORK_BYTES = 8;

    private ClientAddresses() {}

    /**
     * The socket's address or, if that is a trusted proxy, the last address in {@code X-Forwarded-For} that is not one. Anything
     * before it may be forged. The client of a Unix socket has no address and is trusted like 127.0.0.1.
     */
    static String of(Exchange.Request request, List<Multiaddr> trustedProxies) {
        String client = request.remote();
        if (trustedProxies.isEmpty()) {
            return client;
        }
        String[] hops = String.join(",", request.headers().getOrDefault("x-forwarded-for", List.of()))
                .split(",", -1);
        byte[] address = bytes(client.isEmpty() ? LOOPBACK : client);
        for (int i = hops.length - 1; i >= 0 && address != null && isListed(address, trustedProxies); i--) {
            address = bytes(hops[i].strip());
            if (address != null) {
                client = hops[i].strip();
            }
        }
        return client;
    }

    /** The key under which failed logins count. All libp2p clients share one, because a peer ID costs nothing. */
    static String rateLimitKey(String client) {
        byte[] address = bytes(client);
        if (address == null) {
            return client.isEmpty() ? "unix" : "libp2p";
        }
        return HexFormat.of().formatHex(address, 0, Math.min(address.length, IPV6_NETWORK_BYTES));
    }

    private static boolean isListed(byte[] address, List<Multiaddr> networks) {
        for (Multiaddr network : networks) {
            byte[] base =
                    bytes(network.value("ip4").or(() -> network.value("ip6")).orElse(""));
            if (base != null && base.length == address.length) {
                int bits = base.length * Byte.SIZE;
                int prefix = network.value("ipcidr").map(Integer::parseInt).orElse(bits);
                if (new BigInteger(1, base).xor(new BigInteger(1, address)).bitLength() <= Math.max(0, bits - prefix)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Parses an IP address without ever asking DNS; null for any other text. An IPv4-mapped address becomes IPv4. */
    private static byte @Nullable [] bytes(String text) {
        if (!LITERAL.matcher(text).matches()) {
            return null;
        }
        try {
            byte[] coded = Multiaddr.parse((text.contains(":") ? "/ip6/" : "/ip4/") + text)
                    .bytes();
            // the first byte is the protocol's code
            return InetAddress.getByAddress(Arrays.copyOfRange(coded, 1, coded.length))
                    .getAddress();
        } catch (IllegalArgumentException | UnknownHostException notAnAddress) {
            return null;
        }
    }
}
