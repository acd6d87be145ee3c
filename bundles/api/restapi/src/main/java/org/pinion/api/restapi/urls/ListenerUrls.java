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
package org.pinion.api.restapi.urls;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HttpSettings;
import org.pinion.toolkit.internal.ApiUrls;

/** Turns the addresses on which an API listens into URLs. Any thread; blocks on the disk. */
final class ListenerUrls {
    /** The bridges of containers and virtual machines, which other machines do not reach. */
    private static final Pattern BRIDGE = Pattern.compile("docker|br-|virbr|cni|podman|lx[cd]br");

    private ListenerUrls() {}

    /** @param callerHost see {@link CallerHost#name} */
    static List<String> of(List<Multiaddr> addresses, Optional<HttpSettings.Tls> tls, String callerHost) {
        CertificateNames names =
                tls.map(files -> CertificateNames.read(files.certificate())).orElse(CertificateNames.NONE);
        List<String> urls = new ArrayList<>();
        for (Multiaddr address : addresses) {
            String port = address.value("tcp").orElse("");
            if (port.isEmpty() || address.has("p2p")) {
                continue;
            }
            String host = host(address, callerHost, names);
            boolean isDefaultPort = port.equals(tls.isPresent() ? "443" : "80");
            urls.add((tls.isPresent() ? "https://" : "http://") + host + (isDefaultPort ? "" : ":" + port));
        }
        return urls;
    }

    private static String host(Multiaddr address, String callerHost, CertificateNames names) {
        String bound = address.value("ip6")
                .map(ip -> "[" + ip + "]")
                .orElseGet(() -> String.valueOf(address.components().get(0).value()));
        if (ApiUrls.isLoopback(bound)) {
            return bound;
        }
        if (!bound.equals("0.0.0.0") && !bound.equals("[::]")) {
            return names.choose(bound);
        }
        return names.choose(callerHost.isEmpty() ? machineAddress(bound.equals("0.0.0.0")) : callerHost);
    }

    /** The first address that other machines could use, or else the loopback address. */
    private static String machineAddress(boolean isIpv4) {
        try {
            for (NetworkInterface device : NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .toList()) {
                if (!device.isUp() || BRIDGE.matcher(device.getName()).lookingAt()) {
                    continue;
                }
                for (InetAddress ip : device.inetAddresses().toList()) {
                    if (ip instanceof Inet4Address == isIpv4 && !ip.isLoopbackAddress() && !ip.isLinkLocalAddress()) {
                        return isIpv4
                                ? ip.getHostAddress()
                                : "[" + ip.getHostAddress().split("%", 2)[0] + "]";
                    }
                }
            }
        } catch (SocketException noInterface) {
            // The advice for the loopback address says that other machines cannot use it.
        }
        return isIpv4 ? "127.0.0.1" : "[::1]";
    }
}
