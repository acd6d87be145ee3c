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
package org.pinion.access.users;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.pinion.common.RandomBytes;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The text of a token: {@code pinion_ID_SECRET}, in lower-case hexadecimal digits. The ID is public. It begins with a digest of
 * the user's name, so that one prefix scan finds a user's tokens. The secret has 256 random bits, which makes a slow or salted
 * hash unnecessary. Any thread.
 */
final class TokenText {
    static final String PREFIX = "pinion_";

    private static final int USER_BYTES = 4;
    private static final int RANDOM_ID_BYTES = 6;
    private static final int SECRET_BYTES = 32;
    private static final int ID_END = PREFIX.length() + 2 * (USER_BYTES + RANDOM_ID_BYTES);
    private static final Pattern ID = Pattern.compile("[0-9a-f]{" + (ID_END - PREFIX.length()) + "}");

    private static final Pattern INITIAL = Pattern.compile("[0-9a-fA-F]{" + 2 * SECRET_BYTES + "}");

    /** The number of characters in a token. */
    static final int LENGTH = ID_END + 1 + 2 * SECRET_BYTES;

    private TokenText() {}

    static String generate(String user) {
        return PREFIX + idPrefix(user) + RandomBytes.hex(RANDOM_ID_BYTES) + "_" + RandomBytes.hex(SECRET_BYTES);
    }

    /** Whether a text has the form of an {@link InitialToken}, which is only a secret. */
    static boolean isInitial(String text) {
        return text.length() == 2 * SECRET_BYTES && INITIAL.matcher(text).matches();
    }

    /** The ID in a text of {@link #LENGTH} characters, or that of an initial token. */
    static String id(String token) {
        if (isInitial(token)) {
            return idPrefix(InitialToken.ACCOUNT.user()) + HexFormat.of().formatHex(sha256(token), 0, RANDOM_ID_BYTES);
        }
        return token.substring(PREFIX.length(), ID_END);
    }

    static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** How the IDs of a user's tokens begin. Other users may have the same prefix. */
    static String idPrefix(String user) {
        return HexFormat.of().formatHex(sha256(user), 0, USER_BYTES);
    }

    static byte[] sha256(String text) {
        return Multihash.sha256(text.getBytes(StandardCharsets.UTF_8)).digest();
    }
}
