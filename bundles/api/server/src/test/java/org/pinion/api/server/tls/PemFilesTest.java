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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringWriter;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.Certificate;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.api.server.ApiServer;
import org.pinion.api.server.EchoApi;
import org.pinion.api.server.TestCertificate;
import org.pinion.spi.http.HttpSettings;

/** Which files of certificates and keys an API's TLS takes. */
class PemFilesTest {
    private static final char[] PASSWORD = "test".toCharArray();

    private static final String P256 = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    @Tag("slow")
    void serves(String algorithm) throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", algorithm);
        assertThat(greet(mine.write(folder), mine.certificate())).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void takesKeysInTheOldFormOfTheirKind(String algorithm) throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", algorithm);
        String key = mine.oldKeyPem();
        assertThat(key).startsWith("-----BEGIN " + algorithm + " PRIVATE KEY-----");
        // as `openssl ecparam -genkey` writes it
        String parameters = algorithm.equals("EC") ? P256 : "";
        assertThat(greet(files(mine.certificatePem(), parameters + key), mine.certificate()))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void takesAChainAsOtherProgramsWriteIt() throws Exception {
        TestCertificate root = TestCertificate.of("root", "EC");
        TestCertificate between = root.issue("between");
        TestCertificate mine = between.issue("localhost");
        String chain = "Täxt before\nsubject=CN = localhost\n" + mine.certificatePem() + "\n0 s:root\n" + "\uFEFF"
                + root.certificatePem() + between.certificatePem() + "the end";
        for (byte[] bytes : new byte[][] {
            ("\uFEFF" + chain).replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
            ("\uFEFF" + chain).getBytes(StandardCharsets.UTF_16LE),
            chain.replace("\uFEFF", "").getBytes(StandardCharsets.ISO_8859_1)
        }) {
            Path both = Files.write(folder.resolve("chain.pem"), bytes);
            Path key =
                    Files.writeString(folder.resolve("key.pem"), mine.keyPem().replace("\n", "\r\n"));
            KeyStore store = PemFiles.keyStore(new HttpSettings.Tls(both, key), PASSWORD);
            assertThat(store.getCertificateChain("api"))
                    .containsExactly(mine.certificate(), root.certificate(), between.certificate());
        }
        assertThat(greet(files(mine.certificatePem() + between.certificatePem(), mine.keyPem()), root.certificate()))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void takesAnEllipticKeyAfterTheSshConsoleHasRegisteredBouncyCastle() throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", "EC");
        HttpSettings.Tls files = mine.write(folder);
        Security.addProvider(new BouncyCastleProvider());
        try {
            assertThat(greet(files, mine.certificate())).startsWith("HTTP/1.1 200");
        } finally {
            Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
        }
    }

    @Test
    void findsBothInOneFile() throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", "EC");
        Path both = Files.writeString(folder.resolve("both.pem"), mine.keyPem() + mine.certificatePem());
        assertThat(PemFiles.keyStore(new HttpSettings.Tls(both, both), PASSWORD).getKey("api", PASSWORD))
                .isEqualTo(mine.keys().getPrivate());
    }

    @Test
    @Tag("slow")
    void saysHowToReadAKeyThatHasAPassword() throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", "RSA");
        String pkcs8 = TestCertificate.pem(new JcaPKCS8Generator(
                mine.keys().getPrivate(),
                new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                        .setProvider(new BouncyCastleProvider())
                        .setPassword(PASSWORD)
                        .build()));
        StringWriter old = new StringWriter();
        try (JcaPEMWriter out = new JcaPEMWriter(old)) {
            out.writeObject(
                    mine.keys().getPrivate(),
                    new JcePEMEncryptorBuilder("AES-128-CBC")
                            .setProvider(new BouncyCastleProvider())
                            .build(PASSWORD));
        }
        for (String key : new String[] {pkcs8, old.toString()}) {
            HttpSettings.Tls files = files(mine.certificatePem(), key);
            refuses(
                    files,
                    "the key in " + files.key() + " is protected by a password",
                    "openssl pkey -in " + files.key());
        }
    }

    @Test
    void namesTheFileAndWhatIsWrongWithIt() throws Exception {
        TestCertificate mine = TestCertificate.of("localhost", "EC");
        String certificate = mine.certificatePem();
        String key = mine.keyPem();
        HttpSettings.Tls files = files(certificate, key);
        refuses(files(key, key), "no certificate in " + files.certificate());
        refuses(files(certificate, certificate), "no private key in " + files.key());
        refuses(files("", key), "no certificate in " + files.certificate());
        refuses(files(certificate, key.substring(0, 100)), "the key in " + files.key() + " cannot be read");
        refuses(files(certificate.replace("MII", "MIX"), key), "a certificate in " + files.certificate());
        refuses(
                files(certificate, TestCertificate.of("other", "EC").keyPem()),
                "the key in " + files.key() + " is not that of the first certificate in " + files.certificate());
        refuses(
                files(certificate, TestCertificate.of("other", "RSA").keyPem()),
                "is not that of the first certificate");

        Files.write(files.certificate(), mine.certificate().getEncoded());
        refuses(files, files.certificate() + " is in DER form", "openssl x509");
        KeyPairGenerator generator = KeyPairGenerator.getInstance("X25519");
        refuses(
                files(
                        certificate,
                        TestCertificate.pem(new JcaPKCS8Generator(
                                generator.generateKeyPair().getPrivate(), null))),
                "is not that of the first certificate");
        Files.delete(files.key());
        refuses(files, "cannot read " + files.key());
    }

    private void refuses(HttpSettings.Tls files, String... texts) {
        assertThatThrownBy(() -> PemFiles.keyStore(files, PASSWORD))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("error loading TLS certificate/key: ")
                .hasMessageContainingAll(texts);
    }

    private HttpSettings.Tls files(String certificate, String key) throws IOException {
        return new HttpSettings.Tls(
                Files.writeString(folder.resolve("cert.pem"), certificate),
                Files.writeString(folder.resolve("key.pem"), key));
    }

    /** What an API with those files answers to a client that trusts one certificate. */
    private static String greet(HttpSettings.Tls files, Certificate trusted) throws Exception {
        EchoApi api = new EchoApi(
                EchoApi.with(EchoApi.settings("/ip4/127.0.0.1/tcp/0"), Optional.of(files), Map.of(), Optional.empty()));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("trusted", trusted);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        try (ApiServer server = ApiServer.open(api, InstantSource.system());
                Socket socket = context.getSocketFactory()
                        .createSocket(
                                "127.0.0.1",
                                Integer.parseInt(
                                        server.addresses().get(0).value("tcp").orElseThrow()))) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write("GET /id HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
