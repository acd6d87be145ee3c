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

import java.io.File;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.client.ClientSettings;
import org.pinion.spi.tls.CertificateFingerprint;
import org.pinion.spi.tls.SystemTrust;

/**
 * How a context recognizes its server, beyond the authorities of the system. Each part is empty if it is not used.
 *
 * @param fingerprint that of the only accepted certificate
 * @param file the value of {@code SSL_CERT_FILE} at the login, as an absolute path
 * @param folders that of {@code SSL_CERT_DIR}
 */
record ServerTrust(String fingerprint, String file, String folders) {
    static final ServerTrust SYSTEM = new ServerTrust("", "", "");

    private static final String FILE = "SSL_CERT_FILE";
    private static final String FOLDERS = "SSL_CERT_DIR";

    /** Takes the authorities that an environment names, and keeps the rest. */
    ServerTrust with(Map<String, String> environment) {
        String givenFile = environment.getOrDefault(FILE, "");
        String givenFolders = environment.getOrDefault(FOLDERS, "");
        return new ServerTrust(
                fingerprint,
                givenFile.isEmpty() ? file : absolute(givenFile),
                givenFolders.isEmpty()
                        ? folders
                        : Stream.of(givenFolders.split(File.pathSeparator))
                                .filter(folder -> !folder.isEmpty())
                                .map(ServerTrust::absolute)
                                .collect(Collectors.joining(File.pathSeparator)));
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().toString();
    }

    ClientSettings applyTo(ClientSettings settings) {
        if (!settings.https()
                || !settings.checkCertificate()
                || (fingerprint.isEmpty() && file.isEmpty() && folders.isEmpty())) {
            return settings;
        }
        try {
            return settings.withTls(
                    fingerprint.isEmpty()
                            ? SystemTrust.context(Map.of(FILE, file, FOLDERS, folders))
                            : new CertificateFingerprint(fingerprint).clientContext());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw CtlException.doing(Connecting.CREATING, e.getMessage());
        }
    }
}
