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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.shredzone.acme4j.Certificate;

/**
 * The PEM file with the certificate chain and its key. One file holds both, so that a reader never sees the certificate of one
 * order with the key of another. Its first line names the ACME server, so that a change from a staging server is noticed.
 */
final class CertificateFile {
    private static final String ORIGIN = "Issued by ";
    private static final int DNS_NAME = 2;

    private final Path file;

    /** What decides when a certificate is replaced. */
    record Issued(String directory, Set<String> hostNames, Instant notBefore, Instant notAfter) {
        /** After two thirds of its lifetime, or at once if it does not fit the settings. */
        Instant renewAt(AcmeSettings settings) {
            boolean fits = directory.equals(settings.directory().toString())
                    && hostNames.equals(Set.copyOf(settings.hostNames()));
            return fits ? notAfter.minus(lifetime().dividedBy(3)) : Instant.EPOCH;
        }

        Duration lifetime() {
            return Duration.between(notBefore, notAfter);
        }
    }

    CertificateFile(Path file) {
        this.file = file;
    }

    /** Empty if the file is missing or damaged, so that a new certificate is ordered. */
    Optional<Issued> read() {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)));
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (!text.startsWith(ORIGIN) || !text.contains("-----END PRIVATE KEY-----") || alternatives == null) {
                return Optional.empty();
            }
            Set<String> names = alternatives.stream()
                    .filter(name -> name.get(0).equals(DNS_NAME))
                    .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                    .collect(Collectors.toSet());
            return Optional.of(new Issued(
                    text.lines().findFirst().orElseThrow().substring(ORIGIN.length()),
                    names,
                    certificate.getNotBefore().toInstant(),
                    certificate.getNotAfter().toInstant()));
        } catch (IOException | CertificateException unusable) {
            return Optional.empty();
        }
    }

    void write(URI directory, Certificate certificate, PrivateKey key) throws IOException {
        DurableFiles.replacePrivately(file, out -> {
            try (PemWriter pem = new PemWriter(new OutputStreamWriter(out, StandardCharsets.US_ASCII))) {
                pem.write(ORIGIN + directory + "\n");
                certificate.writeCertificate(pem);
                pem.writeObject(new PemObject("PRIVATE KEY", key.getEncoded()));
            }
        });
    }
}
