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
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResolvConfTest {
    @Test
    void onlyValidAddressesCountAndWithoutAnyTheServerIsLocal(@TempDir Path folder) throws IOException {
        ResolvConf conf = new ResolvConf(folder.resolve("resolv.conf"), 53);
        assertThat(conf.servers())
                .singleElement()
                .matches(server -> server.getAddress().isLoopbackAddress());

        Files.writeString(conf.file(), """
    # nameserver 192.0.2.1
    search example.org
    nameserver\t192.0.2.2\r
    nameserver 192.0.2.300
    nameserver localhost
    nameserver :::
    nameserver fe80::1%7 # router
    nameserver 192.0.2.3""");
        assertThat(conf.servers())
                .extracting(InetSocketAddress::getHostString)
                .containsExactly("192.0.2.2", "fe80:0:0:0:0:0:0:1%7", "192.0.2.3");
    }
}
