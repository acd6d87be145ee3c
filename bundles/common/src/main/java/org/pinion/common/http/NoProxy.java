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
package org.pinion.common.http;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules of {@code NO_PROXY}, as Go programs read them. A host is a name or an address in lower case; no name is looked up. */
public final class NoProxy {
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final Pattern ADDRESS =
            Pattern.compile(OCTET + "(\\." + OCTET + "){3}|\\[?[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*]?");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");
    private static final Pattern RANGE = Pattern.compile("(.*)/([0-9]{1,3})");

    private NoProxy() {}

    /** Whether a host is {@code localhost} or a loopback address. */
    public static boolean isLoopback(String host) {
        return host.equals("localhost") || exempts("127.0.0.0/8,::1", host, 0);
    }

    /** Whether one of the rules, which commas or blanks separate, matches a host and port. */
    public static boolean exempts(String rules, String host, int port) {
        for (String rule : rules.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
            if (!rule.isEmpty() && matches(rule, host, port)) {
                return true;
            }
        }
        return false;
    }

    /** A rule is {@code *}, an address, a range, or a domain with its subdomains; after a dot, only those. A port may follow. */
    private static boolean matches(String rule, String host, int port) {
        Matcher withPort = WITH_PORT.matcher(rule);
        if (withPort.matches()) {
            return Integer.parseInt(withPort.group(2)) == port && matches(withPort.group(1), host, port);
        }
        Matcher range = RANGE.matcher(rule);
        byte[] network = address(range.matches() ? range.group(1) : rule);
        if (network.length == 0) {
            return rule.equals("*") || host.equals(rule) || host.endsWith("." + rule.replaceFirst("^\\*?\\.", ""));
        }
        byte[] address = address(host);
        int hostBits = range.matches() ? network.length * Byte.SIZE - Integer.parseInt(range.group(2)) : 0;
        return address.length == network.length
                && new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= hostBits;
    }

    /** Empty unless the text is an IP address. */
    private static byte[] address(String text) {
        try {
            return ADDRESS.matcher(text).matches() ? InetAddress.getByName(text).getAddress() : new byte[0];
        } catch (UnknownHostException malformed) {
            return new byte[0];
        }
    }
}
