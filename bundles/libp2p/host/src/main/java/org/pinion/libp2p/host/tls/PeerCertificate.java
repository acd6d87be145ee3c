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
package org.pinion.libp2p.host.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.Properties;
import org.pinion.ipld.multiformats.PublicKey;

/**
 * Verifies the certificate that a peer presents in a TLS or QUIC handshake. Any thread.
 *
 * <p>js-libp2p and rust-libp2p leave the issuer empty, which libp2p allows and the JDK's X.509 parser refuses. So only the
 * encoded form is taken from the TLS library, BouncyCastle parses it, and the JDK verifies the signature.
 *
 * @spec https://github.com/libp2p/specs/blob/master/tls/tls.md
 */
final class PeerCertificate {
    private static final ASN1ObjectIdentifier KEY_EXTENSION = new ASN1ObjectIdentifier(KeyProof.OID);

    /** The arc of X.509's own extensions, none of which matters to libp2p. */
    private static final ASN1ObjectIdentifier STANDARD_EXTENSIONS = new ASN1ObjectIdentifier("2.5.29");

    /** The JDK's names of the key types that can sign in TLS 1.3. */
    private static final Map<ASN1ObjectIdentifier, String> KEY_TYPES = Map.of(
            X9ObjectIdentifiers.id_ecPublicKey,
            "EC",
            PKCSObjectIdentifiers.rsaEncryption,
            "RSA",
            PKCSObjectIdentifiers.id_RSASSA_PSS,
            "RSASSA-PSS",
            new ASN1ObjectIdentifier("1.3.101.112"),
            "Ed25519",
            new ASN1ObjectIdentifier("1.3.101.113"),
            "Ed448");

    private PeerCertificate() {}

    /**
     * Returns the identity key that the certificate proves.
     *
     * @throws CertificateException unless the chain is one currently valid, self-signed certificate with a correctly signed
     *     libp2p extension
     */
    static PublicKey verify(X509Certificate[] chain, Clock clock) throws CertificateException {
        if (chain.length != 1) {
            throw new CertificateException("the peer sent " + chain.length + " certificates instead of one");
        }
        return verify(chain[0].getEncoded(), clock.instant());
    }

    /** The same for the DER encoding of a certificate at a given time. */
    static PublicKey verify(byte[] der, Instant now) throws CertificateException {
        try {
            Certificate certificate = parse(der);
            checkValidity(certificate, now);
            byte[] keyInfo = certificate.getSubjectPublicKeyInfo().getEncoded(ASN1Encoding.DER);
            // DL keeps the values as they were signed, where DER would normalize them.
            byte[] signed = ASN1Sequence.getInstance(der)
                    .getObjectAt(0)
                    .toASN1Primitive()
                    .getEncoded(ASN1Encoding.DL);
            checkSelfSignature(certificate, signed, keyInfo);
            return KeyProof.decode(keyExtension(certificate)).verify(keyInfo);
        } catch (IOException | RuntimeException e) {
            // BouncyCastle reports malformed ASN.1 with several unrelated unchecked exceptions.
            throw new CertificateException("malformed certificate: " + e.getMessage(), e);
        }
    }

    private static Certificate parse(byte[] der) {
        // The override is for this thread only: the certificates of the HTTP APIs stay under the strict rule.
        Properties.setThreadOverride(Properties.X509_ALLOW_EMPTY_ISSUER_CERT, true);
        try {
            return Certificate.getInstance(der);
        } finally {
            Properties.removeThreadOverride(Properties.X509_ALLOW_EMPTY_ISSUER_CERT);
        }
    }

    private static void checkValidity(Certificate certificate, Instant now) throws CertificateException {
        Instant notBefore = certificate.getStartDate().getDate().toInstant();
        Instant notAfter = certificate.getEndDate().getDate().toInstant();
        if (now.isBefore(notBefore)) {
            throw new CertificateNotYetValidException(
                    "the certificate is not valid before " + notBefore + "; check the clocks of both peers");
        }
        if (now.isAfter(notAfter)) {
            throw new CertificateExpiredException(
                    "the certificate expired at " + notAfter + "; check the clocks of both peers");
        }
    }

    private static void checkSelfSignature(Certificate certificate, byte[] signed, byte[] keyInfo)
            throws CertificateException, IOException {
        AlgorithmIdentifier algorithm = certificate.getSignatureAlgorithm();
        if (!AlgorithmIdentifier.areEquivalent(
                algorithm, certificate.getTBSCertificate().getSignature())) {
            throw new CertificateException("the certificate names two different signature algorithms");
        }
        ASN1ObjectIdentifier keyAlgorithm =
                certificate.getSubjectPublicKeyInfo().getAlgorithm().getAlgorithm();
        String keyType = KEY_TYPES.get(keyAlgorithm);
        if (keyType == null) {
            throw new CertificateException("the certificate has a key of the unsupported type " + keyAlgorithm);
        }
        boolean verified;
        try {
            Signature verifier = verifier(algorithm);
            verifier.initVerify(KeyFactory.getInstance(keyType).generatePublic(new X509EncodedKeySpec(keyInfo)));
            verifier.update(signed);
            verified = verifier.verify(certificate.getSignature().getOctets());
        } catch (GeneralSecurityException e) {
            throw new CertificateException("the certificate is not signed by itself: " + e.getMessage(), e);
        }
        if (!verified) {
            throw new CertificateException("the certificate is not signed by itself");
        }
    }

    /** The JDK knows signature algorithms by their object identifiers too. Only RSASSA-PSS has parameters. */
    private static Signature verifier(AlgorithmIdentifier algorithm) throws GeneralSecurityException, IOException {
        Signature verifier = Signature.getInstance(algorithm.getAlgorithm().getId());
        ASN1Encodable encoded = algorithm.getParameters();
        if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS) && encoded != null) {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
            parameters.init(encoded.toASN1Primitive().getEncoded(ASN1Encoding.DER));
            verifier.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
        }
        return verifier;
    }

    private static byte[] keyExtension(Certificate certificate) throws CertificateException {
        Extensions extensions = certificate.getTBSCertificate().getExtensions();
        Extension key = extensions == null ? null : extensions.getExtension(KEY_EXTENSION);
        if (extensions == null || key == null) {
            throw new CertificateException("the certificate has no key extension");
        }
        for (ASN1ObjectIdentifier critical : extensions.getCriticalExtensionOIDs()) {
            if (!critical.equals(KEY_EXTENSION) && !critical.on(STANDARD_EXTENSIONS)) {
                throw new CertificateException("the certificate has an unknown critical extension, " + critical);
            }
        }
        return key.getExtnValue().getOctets();
    }
}
