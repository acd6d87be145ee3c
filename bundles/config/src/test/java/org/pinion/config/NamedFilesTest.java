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
package org.pinion.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.load.DaemonFlags;

/** Files and folders that service.json names are looked at before a component needs them. */
class NamedFilesTest {
    private static final String CERTIFICATE = "api.restapi.ssl_cert_file";
    private static final String KEY = "api.restapi.ssl_key_file";

    @TempDir
    Path dir;

    @Test
    void aFileThatIsNoCertificateOrNoKeyIsNamed() throws Exception {
        Files.writeString(dir.resolve("cert.pem"), "-----BEGIN CERTIFICATE-----\n");
        Files.writeString(dir.resolve("key.pem"), "-----BEGIN EC PRIVATE KEY-----\n");
        PeerDir peer = PeerDir.fresh(dir)
                .set("api/restapi/ssl_cert_file", "\"cert.pem\"")
                .set("api/restapi/ssl_key_file", "\"key.pem\"");
        assertThat(peer.faults()).isEmpty();

        peer.set("api/restapi/ssl_cert_file", "\"key.pem\"").set("api/restapi/ssl_key_file", "\"cert.pem\"");
        List<String> swapped = peer.faults();
        assertThat(swapped).hasSize(2);
        assertThat(swapped.get(0)).contains(CERTIFICATE, "must be a PEM file with a certificate");
        assertThat(swapped.get(1)).contains(KEY, "must be a PEM file with a private key");
    }

    @Test
    void aLogFileWithoutAFolderIsNamed() {
        PeerDir peer = PeerDir.fresh(dir).set("api/restapi/http_log_file", "\"access.log\"");
        assertThat(peer.faults()).isEmpty();

        peer.set("api/restapi/http_log_file", "\"logs/access.log\"");
        assertThat(peer.faults())
                .singleElement()
                .asString()
                .contains("api.restapi.http_log_file", "must be a file in a folder that exists");
    }

    @Test
    void aDatastoreWhoseFolderIsAFileKeepsADaemonFromStarting() throws Exception {
        Path file = Files.writeString(dir.resolve("disk"), "");
        PeerDir peer = PeerDir.fresh(dir).set("datastore", "{\"rocksdb\":{\"folder\":\"disk/store\"}}");

        assertThat(peer.faults()).isEmpty(); // other commands do not open it
        assertThat(peer.read(Map.of(DaemonFlags.DAEMON, "true")).faults())
                .containsExactly(
                        "datastore.rocksdb is kept in " + file + "/store/rocksdb, but " + file + " is not a folder");
    }

    @Test
    void faultsOfFileVariablesAndFilesAreToldAtOnce() {
        PeerDir peer = PeerDir.fresh(dir)
                .set("informer/disk/metric_type", "\"speed\"")
                .set("api/restapi/http_log_file", "\"logs/access.log\"");

        assertThat(peer.faults("CLUSTER_STATELESS_CONCURRENTPINS", "-1")).hasSize(3);
    }
}
