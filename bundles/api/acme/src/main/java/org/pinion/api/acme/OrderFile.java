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
package org.pinion.api.acme;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.TreeSet;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The order whose certificate may have been issued but is not stored yet. Certificates are rationed, so it is resumed after a failure
 * or a restart. The file has a line each for the server with the names, the order's URL, the time,
 * and the certificate's public and private key in base64.
 */
final class OrderFile {
    /** An order that the server neither completes nor refuses must not block the renewal. */
    static final Duration MAX_AGE = Duration.ofDays(1);

    private final Path file;
    private final String subject;
    private final InstantSource clock;

    record SavedOrder(URL location, KeyPair key) {}

    OrderFile(Path file, AcmeSettings settings, InstantSource clock) {
        this.file = file;
        this.clock = clock;
        subject = settings.directory() + " " + String.join(" ", new TreeSet<>(settings.hostNames()));
    }

    /** Empty if the file is missing, damaged, too old or for other settings. */
    Optional<SavedOrder> read() throws IOException {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        String[] lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", -1);
        try {
            Duration age =
                    Duration.between(Instant.parse(lines[2]), clock.instant()).abs();
            KeyFactory keys = KeyFactory.getInstance("EC");
            KeyPair key = new KeyPair(
                    keys.generatePublic(
                            new X509EncodedKeySpec(Base64.getDecoder().decode(lines[3]))),
                    keys.generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getDecoder().decode(lines[4]))));
            return lines[0].equals(subject) && age.compareTo(MAX_AGE) < 0
                    ? Optional.of(new SavedOrder(URI.create(lines[1]).toURL(), key))
                    : Optional.empty();
        } catch (IOException | GeneralSecurityException | RuntimeException damaged) {
            return Optional.empty();
        }
    }

    void write(URL location, KeyPair key) throws IOException {
        String text = String.join(
                "\n",
                subject,
                location.toString(),
                clock.instant().toString(),
                Base64.getEncoder().encodeToString(key.getPublic().getEncoded()),
                Base64.getEncoder().encodeToString(key.getPrivate().getEncoded()));
        DurableFiles.replacePrivately(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
