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

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The DNS servers of a {@code resolv.conf} file. It is read for each lookup, because DHCP clients, VPNs and container runtimes rewrite it,
 * while dnsjava reads it only once and JNDI every five minutes. Any thread; blocks on the disk.
 *
 * @param file need not exist
 * @param port that of all servers
 */
public record ResolvConf(Path file, int port) {
    /** The operating system's file. */
    public static final ResolvConf SYSTEM = new ResolvConf(Path.of("/etc/resolv.conf"), 53);

    private static final int MAX_SERVERS = 8;
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    /** Only IP addresses match, because a host name would itself need a lookup. */
    private static final Pattern SERVER = Pattern.compile(
            "(?m)^\\h*nameserver\\h+((?:" + OCTET + "\\.){3}" + OCTET + "|\\p{XDigit}*:[^\\s#;]+)(?![^\\s#;])");

    /**
     * The servers in their order. If the file names none, the server is this machine, as in the C library.
     *
     * @throws IOException if the file exists and cannot be read
     */
    public List<InetSocketAddress> servers() throws IOException {
        String text;
        try {
            text = Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException none) {
            text = "";
        }
        List<InetSocketAddress> servers = SERVER.matcher(text)
                .results()
                .flatMap(line -> parse(line.group(1)))
                .limit(MAX_SERVERS)
                .map(ip -> new InetSocketAddress(ip, port))
                .toList();
        return servers.isEmpty() ? List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)) : servers;
    }

    private static Stream<InetAddress> parse(String literal) {
        try {
            InetAddress ip = InetAddress.getAllByName(literal.contains(":") ? "[" + literal + "]" : literal)[0];
            // The number of an interface is valid in a URL, and its name may not be.
            return Stream.of(
                    ip instanceof Inet6Address scoped && scoped.getScopeId() != 0
                            ? Inet6Address.getByAddress(null, ip.getAddress(), scoped.getScopeId())
                            : ip);
        } catch (UnknownHostException invalid) {
            return Stream.empty();
        }
    }
}
