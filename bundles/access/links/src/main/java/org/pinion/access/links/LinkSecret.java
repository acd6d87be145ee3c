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
package org.pinion.access.links;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import org.pinion.common.Hmac;
import org.pinion.common.RandomBytes;
import org.pinion.toolkit.internal.ShareLinks;

/** The secret of a link: a prefix, its ID, its expiry and the HMAC of its record. Pure, except for {@link #newId}. */
final class LinkSecret {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int ID_BYTES = 8;
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern FORM =
            Pattern.compile(ShareLinks.SECRET_PREFIX + "(" + ID + ")([0-9a-f]{9})[\\w-]{43}");

    /**
     * What a secret says of itself, before anything is verified.
     *
     * @param expires only explains the refusal of a link whose record has been pruned
     */
    record Claim(String id, Instant expires) {}

    private LinkSecret() {}

    static String newId() {
        return RandomBytes.hex(ID_BYTES);
    }

    static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** Empty if the text does not have the form of a secret. */
    static Optional<Claim> claim(String secret) {
        Matcher parts = FORM.matcher(secret);
        return parts.matches()
                ? Optional.of(new Claim(parts.group(1), Instant.ofEpochSecond(Long.parseLong(parts.group(2), 16))))
                : Optional.empty();
    }

    static String of(LinkRow link, byte[] key) {
        return ShareLinks.SECRET_PREFIX
                + link.id()
                + String.format(Locale.ROOT, "%09x", link.expires().getEpochSecond())
                + Base64.getUrlEncoder().withoutPadding().encodeToString(sign(link, key));
    }

    /** Compares the texts in constant time. Decoding first would accept several spellings of the last character. */
    static boolean matches(String secret, LinkRow link, byte[] key) {
        return MessageDigest.isEqual(
                of(link, key).getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] sign(LinkRow link, byte[] key) {
        Mac mac = Hmac.withKey(ALGORITHM, key);
        for (String field : link.signedFields()) {
            byte[] bytes = field.getBytes(StandardCharsets.UTF_8);
            mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            mac.update(bytes);
        }
        return mac.doFinal();
    }
}
