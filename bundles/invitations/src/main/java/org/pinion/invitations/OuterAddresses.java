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
package org.pinion.invitations;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.ipld.multiformats.Multiaddr;

/** Reads the addresses under which an operator says that this peer is reached. */
final class OuterAddresses {
    private static final int MAX_ADDRESSES = 4;
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:([\\d.]+)|\\[([\\p{XDigit}:.]+)]|([\\w.-]{1,253}))(?::(\\d{1,5}))?");

    private OuterAddresses() {}

    /** Parses a comma-separated list of multiaddresses and hosts; a host without a port gets {@code port}. */
    static List<Multiaddr> parse(String list, String port) {
        String[] items = list.split(",", -1);
        if (items.length > MAX_ADDRESSES) {
            throw new IllegalArgumentException("address has " + items.length + " items; the limit is " + MAX_ADDRESSES);
        }
        return Arrays.stream(items).map(item -> parseOne(item.strip(), port)).toList();
    }

    private static Multiaddr parseOne(String text, String port) {
        String advice = "address is \"" + text
                + "\"; use a host such as a.example.org, 203.0.113.7:9096 or [2001:db8::7], or a multiaddress with /tcp";
        Multiaddr address;
        try {
            address = Multiaddr.parse(asMultiaddress(text, port)).withoutPeerId();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(advice, e);
        }
        if (!Admission.acceptsGuests(address)) {
            throw new IllegalArgumentException(advice);
        }
        return address;
    }

    private static String asMultiaddress(String text, String port) {
        Matcher parts = HOST_AND_PORT.matcher(text);
        if (!parts.matches()) {
            return text;
        }
        String host = parts.group(1) != null
                ? "/ip4/" + parts.group(1)
                : parts.group(2) != null ? "/ip6/" + parts.group(2) : "/dns/" + parts.group(3);
        return host + "/tcp/" + Objects.requireNonNullElse(parts.group(4), port);
    }
}
