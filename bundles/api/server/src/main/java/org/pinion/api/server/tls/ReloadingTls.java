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
import java.net.InetSocketAddress;
import java.nio.file.Files;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.pinion.spi.http.HttpSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS certificate and key of an API. Changed files are reloaded before the next handshake. If they are unusable,
 * the last good pair stays in use and the reason is logged once. Thread-safe.
 */
public final class ReloadingTls extends SslContextFactory.Server {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");
    private static final char[] PASSWORD = "only in memory".toCharArray();

    private final String api;
    private final HttpSettings.Tls files;
    private FileStamp used;

    /**
     * Reads the files. Until a certificate from ACME has been issued, handshakes fail.
     *
     * @throws IOException if they cannot be used; the message names the file
     */
    public ReloadingTls(String api, HttpSettings.Tls files) throws IOException {
        this.api = api;
        this.files = files;
        this.used = FileStamp.of(files);
        boolean notIssued = files.isAcme() && Files.notExists(files.certificate());
        setKeyStore(notIssued ? PemFiles.emptyKeyStore() : PemFiles.keyStore(files, PASSWORD));
        setKeyStorePassword(new String(PASSWORD));
        setIncludeProtocols("TLSv1.2", "TLSv1.3");
        setSniRequired(false);
    }

    @Override
    public SSLEngine newSSLEngine() {
        refresh();
        return super.newSSLEngine();
    }

    @Override
    public SSLEngine newSSLEngine(InetSocketAddress address) {
        refresh();
        return super.newSSLEngine(address);
    }

    private void refresh() {
        synchronized (files) {
            FileStamp seen = FileStamp.of(files);
            if (seen.equals(used)) {
                return;
            }
            used = seen;
            try {
                var store = PemFiles.keyStore(files, PASSWORD);
                reload(factory -> factory.setKeyStore(store));
                LOG.info("api={} TLS certificate read again from {}", api, files.certificate());
            } catch (Exception e) {
                LOG.error("api={} keeps its TLS certificate, the new files cannot be used: {}", api, e.getMessage());
            }
        }
    }
}
