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
package org.pinion.api.server.tls;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Creates a certificate that clients recognize by its fingerprint, so it names no host and does not expire. Thread-safe. */
final class SelfSignedCertificate {
    /** RFC 5280's date for "no expiration". */
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    private SelfSignedCertificate() {}

    static synchronized void createIfMissing(Path file) throws IOException {
        if (!Files.notExists(file)) {
            return;
        }
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            X500Name name = new X500Name("CN=Pinion");
            BigInteger serial = new BigInteger(127, new SecureRandom());
            byte[] certificate = new JcaX509v3CertificateBuilder(
                            name, serial, Date.from(Instant.EPOCH), Date.from(NEVER), name, keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
            DurableFiles.replacePrivately(file, out -> {
                try (PemWriter pem = new PemWriter(new OutputStreamWriter(out, StandardCharsets.US_ASCII))) {
                    pem.writeObject(new PemObject("CERTIFICATE", certificate));
                    pem.writeObject(
                            new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded()));
                }
            });
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot create the certificate " + file + ": " + e.getMessage(), e);
        }
    }
}
