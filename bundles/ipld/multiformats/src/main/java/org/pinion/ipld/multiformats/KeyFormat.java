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
package org.pinion.ipld.multiformats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** The formats of {@code ipfs key export} and {@code ipfs key import}. Neither is encrypted. */
public enum KeyFormat {
    /** The libp2p protobuf, which is Kubo's default and the content of its keystore files. */
    LIBP2P_PROTOBUF("libp2p-protobuf-cleartext"),
    /** PKCS #8 in PEM, as OpenSSL writes it. It has no form for secp256k1 keys. */
    PEM_PKCS8("pem-pkcs8-cleartext");

    private static final String BEGIN = "-----BEGIN PRIVATE KEY-----";
    private static final String END = "-----END PRIVATE KEY-----";
    private static final String ED25519_OID = "1.3.101.112";
    private static final int ED25519_SEED_BYTES = 32;
    private static final int PEM_LINE_LENGTH = 64;

    private final String text;

    KeyFormat(String text) {
        this.text = text;
    }

    /**
     * Returns the format with Kubo's name for it.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static KeyFormat parse(String text) {
        for (KeyFormat format : values()) {
            if (format.text.equals(text)) {
                return format;
            }
        }
        throw new IllegalArgumentException(
                "unrecognized key format \"" + text + "\"; use " + LIBP2P_PROTOBUF.text + " or " + PEM_PKCS8.text);
    }

    /** Returns the format that a file appears to have. */
    public static KeyFormat detect(byte[] file) {
        return new String(file, StandardCharsets.ISO_8859_1).contains("-----BEGIN ") ? PEM_PKCS8 : LIBP2P_PROTOBUF;
    }

    /** Returns Kubo's name for the format. */
    public String text() {
        return text;
    }

    /**
     * Returns the content of a key file.
     *
     * @throws IllegalArgumentException if the format has no form for the key's type
     */
    public byte[] encode(PrivateKey key) {
        if (this == LIBP2P_PROTOBUF) {
            return key.marshal();
        }
        try {
            String lines = Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'})
                    .encodeToString(toPkcs8(key).getEncoded("DER"));
            return (BEGIN + "\n" + lines + "\n" + END + "\n").getBytes(StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a key file.
     *
     * @throws IllegalArgumentException if it is not a private key in this format
     */
    public PrivateKey decode(byte[] file) {
        if (this == LIBP2P_PROTOBUF) {
            return PrivateKey.unmarshal(file);
        }
        String pem = new String(file, StandardCharsets.ISO_8859_1);
        int begin = pem.indexOf(BEGIN);
        int end = begin < 0 ? -1 : pem.indexOf(END, begin + BEGIN.length());
        if (end < 0) {
            throw new IllegalArgumentException("the file has no PEM block of the type PRIVATE KEY; "
                    + "`openssl pkcs8 -topk8 -nocrypt` converts other PEM keys");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(pem.substring(begin + BEGIN.length(), end));
            return fromPkcs8(PrivateKeyInfo.getInstance(der));
        } catch (IOException | RuntimeException e) {
            // BouncyCastle reports malformed ASN.1 with many kinds of unchecked exceptions.
            throw new IllegalArgumentException("the PKCS #8 key cannot be read: " + e.getMessage(), e);
        }
    }

    private static PrivateKeyInfo toPkcs8(PrivateKey key) throws IOException {
        return switch (key.type()) {
            case ED25519 ->
                new PrivateKeyInfo(
                        new AlgorithmIdentifier(new ASN1ObjectIdentifier(ED25519_OID)),
                        new DEROctetString(Arrays.copyOf(key.raw(), ED25519_SEED_BYTES)));
            case RSA ->
                new PrivateKeyInfo(
                        new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                        ASN1Primitive.fromByteArray(key.raw()));
            case ECDSA -> {
                ECPrivateKey sec1 = ECPrivateKey.getInstance(key.raw());
                yield new PrivateKeyInfo(
                        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, sec1.getParametersObject()), sec1);
            }
            case SECP256K1 ->
                throw new IllegalArgumentException(
                        "a secp256k1 key has no PKCS #8 form; use the format " + LIBP2P_PROTOBUF.text);
        };
    }

    private static PrivateKey fromPkcs8(PrivateKeyInfo info) throws IOException {
        AlgorithmIdentifier algorithm = info.getPrivateKeyAlgorithm();
        ASN1ObjectIdentifier type = algorithm.getAlgorithm();
        if (type.getId().equals(ED25519_OID)) {
            return PrivateKey.ofEd25519Seed(
                    ASN1OctetString.getInstance(info.parsePrivateKey()).getOctets());
        }
        if (type.equals(PKCSObjectIdentifiers.rsaEncryption)) {
            return PrivateKey.of(KeyType.RSA, info.getPrivateKey().getOctets());
        }
        if (type.equals(X9ObjectIdentifiers.id_ecPublicKey)) {
            // PKCS #8 names the curve outside the SEC1 structure, and libp2p inside it.
            ECPrivateKey inner = ECPrivateKey.getInstance(info.parsePrivateKey());
            BigInteger secret = inner.getKey();
            int bits = ASN1OctetString.getInstance(ASN1Sequence.getInstance(info.parsePrivateKey())
                                    .getObjectAt(1))
                            .getOctets()
                            .length
                    * Byte.SIZE;
            return PrivateKey.of(
                    KeyType.ECDSA,
                    new ECPrivateKey(bits, secret, inner.getPublicKey(), algorithm.getParameters()).getEncoded("DER"));
        }
        throw new IllegalArgumentException("its algorithm " + type + " is not Ed25519, RSA or ECDSA");
    }
}
