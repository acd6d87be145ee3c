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
package org.pinion.names.resolver;

import java.net.IDN;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The first segment of an {@code /ipns/} path.
 *
 * @param text the canonical form, which is the same for all spellings of a name
 * @param key the IPNS name; null for any other text
 * @param isDomain whether the text can have a DNSLink
 */
record NameRoot(String text, @Nullable PeerId key, boolean isDomain) {
    /** A name in DNS has at most 253 characters, including {@code _dnslink.}. */
    private static final int MAX_DOMAIN_LENGTH = 244;

    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})+");

    static NameRoot parse(String text) {
        PeerId key = IpnsNames.parse(text).orElse(null);
        if (key != null) {
            return new NameRoot(IpnsNames.text(key), key, false);
        }
        try {
            String ascii = IDN.toASCII(text.endsWith(".") ? text.substring(0, text.length() - 1) : text)
                    .toLowerCase(Locale.ROOT);
            return new NameRoot(
                    ascii,
                    null,
                    ascii.length() <= MAX_DOMAIN_LENGTH && DOMAIN.matcher(ascii).matches());
        } catch (IllegalArgumentException notADomain) {
            return new NameRoot(text, null, false);
        }
    }
}
