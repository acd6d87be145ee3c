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
package org.pinion.cli.ctl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.tls.AuthorityCertificate;
import org.pinion.spi.tls.CertificateFingerprint;

/** The certificates of clusters' own authorities, beside the contexts. Each authority has one file, which other programs read too. */
final class AuthorityFiles {
    private static final int NAME_DIGITS = 24;
    private static final int MAX_BYTES = 1 << 20;

    /** Null if the environment names no place for the contexts. */
    private final @Nullable Path contexts;

    AuthorityFiles(Map<String, String> environment) {
        String location = new ContextFile(environment).location();
        contexts = location.isEmpty() ? null : Path.of(location).toAbsolutePath();
    }

    private Path file(CertificateFingerprint key) throws IOException {
        if (contexts == null) {
            throw new IOException("there is no place for it; set " + ContextFile.VARIABLE + " to a file");
        }
        return contexts.resolveSibling("authority-" + key.hex().substring(0, NAME_DIGITS) + ".pem");
    }

    /** Empty also for a damaged file, since the fingerprint decides about trust and the next connection replaces the file. */
    Optional<AuthorityCertificate> read(CertificateFingerprint key) {
        try {
            Path file = file(key);
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
                return Optional.empty();
            }
            return Optional.of(AuthorityCertificate.parse(Files.readString(file)))
                    .filter(stored -> stored.fingerprint().equals(key));
        } catch (IOException | CertificateException damaged) {
            return Optional.empty();
        }
    }

    /** Stores a certificate in place of any other issue, and returns the file. */
    synchronized Path update(AuthorityCertificate authority) throws IOException {
        Path file = file(authority.fingerprint());
        String pem = authority.pem();
        if (!read(authority.fingerprint()).map(AuthorityCertificate::pem).equals(Optional.of(pem))) {
            DurableFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            DurableFiles.replace(file, out -> out.write(pem.getBytes(StandardCharsets.US_ASCII)));
        }
        return file;
    }

    /** As {@link #update}, during a command that has to work with a read-only folder too. */
    void tryUpdate(AuthorityCertificate authority) {
        try {
            update(authority);
        } catch (IOException notWritable) {
            // The next connection tries again, and "s3 setup" and "login" report the failure.
        }
    }
}
