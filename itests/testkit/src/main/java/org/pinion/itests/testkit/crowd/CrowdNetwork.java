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
package org.pinion.itests.testkit.crowd;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Where the hosts of a crowd listen. On plain loopback they meet in the DHT of the local network. In a network namespace
 * that has no interface but loopback, after {@value #SETUP}, they have public addresses and meet in the public DHT, which
 * is the only one that Kubo provides all blocks to.
 */
public final class CrowdNetwork {
    /** The command that gives a namespace the crowd's public addresses. */
    public static final String SETUP = "ip route add local 11.0.0.0/8 dev lo";

    private static final boolean PUBLIC = hasPublicAddresses();
    private static final AtomicInteger HOSTS = new AtomicInteger();

    private CrowdNetwork() {}

    /** Whether crowds of this process have public addresses. */
    public static boolean isPublic() {
        return PUBLIC;
    }

    static String dhtProtocol() {
        return PUBLIC ? "/ipfs/kad/1.0.0" : "/ipfs/lan/kad/1.0.0";
    }

    /** An IP address for one more host. Public ones are spread over /16 networks, as Kubo's routing table demands. */
    static String nextIp() {
        int host = HOSTS.getAndIncrement();
        return PUBLIC ? "11." + host % 256 + "." + host / 256 % 256 + ".1" : "127.0.0.1";
    }

    static String tcp(String ip, int port) {
        return "/ip4/" + ip + "/tcp/" + port;
    }

    private static boolean hasPublicAddresses() {
        try (Socket probe = new Socket()) {
            for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (device.isUp() && !device.isLoopback()) {
                    return false;
                }
            }
            probe.bind(new InetSocketAddress("11.0.0.1", 0));
            return true;
        } catch (IOException notRouted) {
            return false;
        }
    }
}
