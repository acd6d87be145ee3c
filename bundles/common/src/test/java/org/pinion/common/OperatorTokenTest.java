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
package org.pinion.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Multiaddr;

class OperatorTokenTest {
    private static final Multiaddr API = Multiaddr.parse("/ip4/127.0.0.1/tcp/9094");

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "/ip4/127.0.0.1/tcp/9094, /ip4/127.0.0.1/tcp/9094, true",
        "/ip4/127.0.0.1/tcp/9094, /dns/localhost/tcp/9094, true",
        "/ip4/0.0.0.0/tcp/9094, /ip4/127.0.0.1/tcp/9094, true",
        "/ip6/::/tcp/9094, /ip6/::1/tcp/9094, true",
        "/unix/run/api, /unix/run/api, true",
        "/unix/run/api, /unix/run/other, false",
        "/ip4/127.0.0.1/tcp/9094, /ip4/127.0.0.1/tcp/9194, false",
        "/ip4/127.0.0.1/tcp/9094, /ip4/127.0.0.2/tcp/9094, false",
        "/ip4/127.0.0.1/tcp/9094, /dns6/localhost/tcp/9094, false",
        "/ip4/0.0.0.0/tcp/9094, /ip6/::1/tcp/9094, false",
        "/ip4/0.0.0.0/tcp/9094, /ip4/192.0.2.1/tcp/9094, false",
        "/ip4/0.0.0.0/tcp/9094, /dns/cluster.example.org/tcp/9094, false"
    })
    void theTokenGoesOnlyWhereThePeerListens(String listener, String address, boolean isSent) throws IOException {
        OperatorToken files = new OperatorToken(folder);
        String token = files.readOrCreate();
        files.announce(List.of(Multiaddr.parse(listener)));

        assertThat(files.forAddress(Multiaddr.parse(address)).orElse("")).isEqualTo(isSent ? token : "");
    }

    @Test
    void theTokenOfAPeerThatHasStoppedOrCrashedGoesNowhere() throws Exception {
        OperatorToken files = new OperatorToken(folder);
        files.readOrCreate();
        files.announce(List.of(API));
        files.announce(List.of());
        assertThat(files.forAddress(API)).isEmpty();

        Process ended = new ProcessBuilder("true").start();
        ended.waitFor();
        Files.writeString(folder.resolve("pinion/api-addresses"), ended.pid() + "\n" + API + "\n");
        assertThat(files.forAddress(API)).isEmpty();
    }
}
