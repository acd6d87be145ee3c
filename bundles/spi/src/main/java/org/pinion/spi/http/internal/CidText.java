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
package org.pinion.spi.http.internal;

import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.http.Exchange;

/**
 * How a command of Kubo's RPC API writes CIDs: as its options {@code cid-base} and {@code upgrade-cidv0-in-output} say.
 *
 * @param base the multibase prefix of version 1
 * @param upgrade whether version 0, which knows base58btc only, is written as version 1
 */
public record CidText(char base, boolean upgrade) {
    /** As {@link Cid#toString()} writes it. */
    public static final CidText PLAIN = new CidText('b', false);

    private static final Map<String, Character> BASES = Map.ofEntries(
            Map.entry("base2", '0'),
            Map.entry("base8", '7'),
            Map.entry("base10", '9'),
            Map.entry("base16", 'f'),
            Map.entry("base16upper", 'F'),
            Map.entry("base32", 'b'),
            Map.entry("base32upper", 'B'),
            Map.entry("base32pad", 'c'),
            Map.entry("base32padupper", 'C'),
            Map.entry("base32hex", 'v'),
            Map.entry("base32hexupper", 'V'),
            Map.entry("base32hexpad", 't'),
            Map.entry("base32hexpadupper", 'T'),
            Map.entry("base32z", 'h'),
            Map.entry("base36", 'k'),
            Map.entry("base36upper", 'K'),
            Map.entry("base58btc", 'z'),
            Map.entry("base58flickr", 'Z'),
            Map.entry("base64", 'm'),
            Map.entry("base64url", 'u'),
            Map.entry("base64pad", 'M'),
            Map.entry("base64urlpad", 'U'));

    /**
     * What a request asks for; {@link #PLAIN} when it asks for nothing.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if there is no such base
     */
    public static CidText of(Exchange.Request request) {
        String name = request.parameter("cid-base");
        char base = name.isEmpty() ? PLAIN.base : prefixOf(name);
        boolean isOther = !name.isEmpty() && base != 'z';
        return new CidText(base, PinParameters.bool(request, "upgrade-cidv0-in-output", isOther));
    }

    /**
     * The prefix of a multibase that is given by its name or its prefix.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if there is no such base
     */
    public static char prefixOf(String name) {
        if (name.length() == 1 && BASES.containsValue(name.charAt(0))) {
            return name.charAt(0);
        }
        Character prefix = BASES.get(name);
        if (prefix == null) {
            throw PinParameters.bad("unsupported multibase encoding: " + name);
        }
        return prefix;
    }

    /** The text of a CID. */
    public String of(Cid cid) {
        Cid written = upgrade ? cid.toV1() : cid;
        return written.version() == 0 ? written.toString() : written.toString(base);
    }
}
