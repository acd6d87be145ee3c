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
package org.pinion.itests.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A certificate for 127.0.0.1 that nobody has signed but itself, as servers of small networks have.
 *
 * @param context for a server with it
 * @param file the certificate as PEM, for {@code SSL_CERT_FILE} of who is to trust it
 */
public record OwnAuthority(SSLContext context, Path file) {
    private static final String PASSWORD = "password";

    /** Makes a new one, with files in {@code folder}. */
    public static OwnAuthority in(Path folder) throws IOException, GeneralSecurityException {
        Path store = folder.resolve("keys.p12");
        String tool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Program.script(
                        Duration.ofMinutes(1),
                        Map.of("TOOL", tool, "STORE", store.toString()),
                        folder,
                        "\"$TOOL\" -J-XX:TieredStopAtLevel=1 -genkeypair -alias a -keyalg EC -dname CN=localhost"
                                + " -ext san=ip:127.0.0.1" + " -storetype PKCS12 -storepass " + PASSWORD
                                + " -keystore \"$STORE\"")
                .expectSuccess();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), null, null);
        String encoded =
                Base64.getMimeEncoder().encodeToString(keys.getCertificate("a").getEncoded());
        return new OwnAuthority(
                context,
                Files.write(
                        folder.resolve("authority.pem"),
                        List.of("-----BEGIN CERTIFICATE-----", encoded, "-----END CERTIFICATE-----")));
    }
}
