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
package org.pinion.itests.acceptance;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.pinion.itests.testkit.Program;

/** A self-signed certificate and its key, as OpenSSL writes them. */
record PemPair(Path certificate, Path key) {
    static PemPair forLocalhost(Path folder) {
        Program.script(
                        Duration.ofMinutes(1),
                        Map.of(),
                        folder,
                        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost"
                                + " -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout key.pem -out certificate.pem")
                .expectSuccess();
        return new PemPair(folder.resolve("certificate.pem"), folder.resolve("key.pem"));
    }
}
