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
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;
import org.pinion.spi.http.HttpSettings;

/** Reads certificates and keys from PEM files, in every format that OpenSSL writes. */
final class PemFiles {
    private static final long MAX_BYTES = 1 << 20;
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final String BEGIN = "-----BEGIN ";
    /** The first byte of every key and certificate in DER. */
    private static final int DER = 0x30;

    private PemFiles() {}

    /**
     * Reads a certificate chain and its key into an in-memory key store.
     *
     * @param password protects the entry in the key store
     * @throws IOException if the files cannot be read or do not match; the message names the file
     */
    static KeyStore keyStore(HttpSettings.Tls files, char[] password) throws IOException {
        Certificate[] chain = chain(files.certificate());
        PrivateKey key = key(files.key());
        try {
            if (!belongTogether(key, chain[0].getPublicKey())) {
                throw failed("the key in " + files.key() + " is not that of the first certificate in "
                        + files.certificate());
            }
            // JKS accepts a chain in any order, as the reference does; PKCS12 does not
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, password);
            store.setKeyEntry("api", key, password, chain);
            return store;
        } catch (GeneralSecurityException e) {
            throw failed(files.key() + " cannot be used with " + files.certificate() + ": " + e.getMessage(), e);
        }
    }

    /** A key store without a certificate. */
    static KeyStore emptyKeyStore() throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            return store;
        } catch (GeneralSecurityException e) {
            throw failed(String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean belongTogether(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
            return false;
        }
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        byte[] sample = "sample".getBytes(StandardCharsets.US_ASCII);
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(sample);
        return signature.verify(signed);
    }

    private static Certificate[] chain(Path file) throws IOException {
        String text = text(file);
        List<Certificate> chain = new ArrayList<>();
        JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
        try (Blocks blocks = new Blocks(text, CERTIFICATE::equals)) {
            for (Object next = blocks.readObject(); next != null; next = blocks.readObject()) {
                chain.add(converter.getCertificate((X509CertificateHolder) next));
            }
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw failed("a certificate in " + file + " cannot be read: " + e.getMessage(), e);
        }
        if (chain.isEmpty()) {
            throw failed("no certificate in " + file);
        }
        return chain.toArray(Certificate[]::new);
    }

    private static PrivateKey key(Path file) throws IOException {
        String text = text(file);
        Object found;
        try (Blocks blocks = new Blocks(text, type -> type.endsWith(KEY))) {
            found = blocks.readObject();
        } catch (IOException | RuntimeException e) {
            throw failed("the key in " + file + " cannot be read: " + e.getMessage(), e);
        }
        if (found == null) {
            throw failed("no private key in " + file);
        }
        PrivateKeyInfo info = found instanceof PEMKeyPair pair
                ? pair.getPrivateKeyInfo()
                : found instanceof PrivateKeyInfo plain ? plain : null;
        if (info == null) {
            throw failed("the key in " + file
                    + " is protected by a password, which the peer cannot prompt for;"
                    + " write it without one, readable by the peer's user only: openssl pkey -in " + file + " -out "
                    + "plain.pem");
        }
        try {
            // Once a bundle has registered Bouncy Castle, the default yields "ECDSA" keys, which TLS does not know.
            return new JcaPEMKeyConverter()
                    .setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC")
                    .getPrivateKey(info);
        } catch (IOException e) {
            throw failed("Java cannot use the kind of key in " + file + " (" + e.getMessage()
                    + "); use RSA, Ed25519, or an elliptic curve such as P-256");
        }
    }

    private static String text(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw failed("cannot read " + file);
        }
        if (Files.size(file) > MAX_BYTES) {
            throw failed(file + " is larger than 1 MiB");
        }
        byte[] bytes = Files.readAllBytes(file);
        String text = decode(bytes);
        if (bytes.length > 0 && bytes[0] == DER && !text.contains(BEGIN)) {
            throw failed(file + " is in DER form, must be PEM; write it with: openssl x509 (a certificate) or openssl"
                    + " pkey (a key) -inform DER -in " + file);
        }
        return text;
    }

    /** PEM blocks are ASCII, but the text around them may have any encoding. */
    private static String decode(byte[] bytes) {
        // concatenated files can contain several byte order marks
        return TextFile.decodeLeniently(bytes).replace(BYTE_ORDER_MARK, "");
    }

    private static IOException failed(String reason) {
        return failed(reason, null);
    }

    private static IOException failed(String reason, @Nullable Throwable cause) {
        return new IOException("error loading TLS certificate/key: " + reason, cause);
    }

    /** A parser that skips PEM blocks of unwanted types and the text around them. */
    private static final class Blocks extends PEMParser {
        private final Predicate<String> wanted;

        Blocks(String text, Predicate<String> wanted) {
            super(new StringReader(text));
            this.wanted = wanted;
        }

        @Override
        public @Nullable PemObject readPemObject() throws IOException {
            PemObject next = super.readPemObject();
            while (next != null && !wanted.test(next.getType())) {
                next = super.readPemObject();
            }
            return next;
        }
    }
}
