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
package org.pinion.config.init;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads Kubo's {@code swarm.key}.
 *
 * @spec https://github.com/libp2p/specs/blob/master/pnet/Private-Networks-PSK-V1.md
 */
final class SwarmKeyFile {
    private static final int KEY_BYTES = 32;
    private static final int MAX_FILE_BYTES = 1024;
    private static final Pattern FORM = Pattern.compile(
            "(?s)(?:\\xef\\xbb\\xbf)?\\s*/key/swarm/psk/1\\.0\\.0/\\s+/(base16|base64|bin)/[ \\r]*\\n(.*)");

    private SwarmKeyFile() {}

    /** Returns the key in hexadecimal. Throws an {@link IllegalArgumentException}, which never quotes the file, if it has none. */
    static String read(Path file) {
        Matcher parts;
        try (InputStream in = Files.newInputStream(file)) {
            parts = FORM.matcher(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the swarm key " + file + (Files.notExists(file) ? " does not exist" : " cannot be read"), e);
        }
        byte[] key = parts.matches() ? decode(parts.group(1), parts.group(2)) : new byte[0];
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException(
                    file
                            + " is not the key of a private IPFS network, which is an ASCII file with the lines /key/swarm/psk/1.0.0/, /base16/ and 64 hexadecimal digits");
        }
        return HexFormat.of().formatHex(key);
    }

    /** Kubo ignores what follows the key, such as a comment. */
    private static String firstWord(String text) {
        return text.strip().split("[\\s#]", 2)[0];
    }

    private static byte[] decode(String encoding, String text) {
        try {
            return switch (encoding) {
                case "base16" -> HexFormat.of().parseHex(firstWord(text));
                case "base64" -> Base64.getDecoder().decode(firstWord(text));
                default -> text.substring(0, Math.min(KEY_BYTES, text.length())).getBytes(StandardCharsets.ISO_8859_1);
            };
        } catch (IllegalArgumentException quotesTheKey) {
            return new byte[0];
        }
    }
}
