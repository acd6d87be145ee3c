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
package org.pinion.common;

import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.net.SocketException;

/** What the network interfaces of this machine have. Any thread. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /** Whether there is an IPv6 address that other machines could use, which excludes loopback and link-local ones. */
    public static boolean hasIpv6() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .anyMatch(ip -> ip instanceof Inet6Address && !ip.isLoopbackAddress() && !ip.isLinkLocalAddress());
        } catch (SocketException noInterface) {
            return false;
        }
    }
}
