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
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.tls.TlsContexts;

/** Reads PEM files for other listeners, in the forms that the APIs accept. It remembers the last pair. Thread-safe. */
@Component(name = "org.pinion.api.server.certificates", configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PemTlsContexts implements TlsContexts {
    private static final char[] PASSWORD = "only in memory".toCharArray();

    private @Nullable Loaded last;

    private record Loaded(HttpSettings.Tls files, FileStamp stamp, SSLContext context) {}

    @Override
    public synchronized SSLContext load(HttpSettings.Tls files) throws IOException {
        FileStamp stamp = FileStamp.of(files);
        if (last != null && last.files().equals(files) && last.stamp().equals(stamp)) {
            return last.context();
        }
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(PemFiles.keyStore(files, PASSWORD), PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            last = new Loaded(files, stamp, context);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(files.certificate() + " cannot be used for TLS: " + e.getMessage(), e);
        }
    }
}
