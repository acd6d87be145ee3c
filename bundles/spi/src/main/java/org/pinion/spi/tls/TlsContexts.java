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
package org.pinion.spi.tls;

import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.pinion.spi.http.HttpSettings;

/** Reads certificates for listeners other than those of the HTTP server. Any thread; blocks on the disk. */
public interface TlsContexts {
    /**
     * A server's context with the certificate and key that the files hold now. Unchanged files are not read again.
     *
     * @throws IOException if they cannot be used; the message names the file
     */
    SSLContext load(HttpSettings.Tls files) throws IOException;
}
