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
package org.pinion.common.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.dag.DagCbor;

class RecordUpgradesTest {
    @ParameterizedTest
    @CsvSource({"names, true, OWNER", "pin-names, false, OTHER"})
    void anEndWithoutACauseGetsOne(String table, boolean byOwner, String cause) {
        byte[] old = DagCbor.encode(Map.of("time", 7L, "by_owner", byOwner));

        assertThat(DagCbor.decode(RecordUpgrades.upgrade(table, "blog 1 end", old)))
                .isEqualTo(Map.of("time", 7L, "cause", cause));
    }

    @Test
    void anEndKeepsItsCause() {
        byte[] old = DagCbor.encode(Map.of("time", 7L, "by_owner", true, "cause", "REPLACED"));

        assertThat(DagCbor.decode(RecordUpgrades.upgrade("names", "blog 1 end", old)))
                .isEqualTo(Map.of("time", 7L, "cause", "REPLACED"));
    }

    @ParameterizedTest
    @CsvSource({
        "photos, photos",
        "photos/media, photos/media/",
        "photos/media/, photos/media/",
        "photos/media/%2A, photos/media/",
        "photos/media%2A, photos/media*",
        "photos/img-, photos/img-*",
        "photos/a%2Ab%3A%C3%A4, photos/a%2Ab%3A%C3%A4/",
        "photos/%2A, photos/%2A*",
        "photos/media*, photos/media*"
    })
    void anAccessKeyIsLimitedToWhatWasMeant(String stored, String current) {
        String row = "{\"user\":\"zoë\",\"buckets\":[\"a\",\"%s\",\"b\"],\"sealed_secret\":\"x/y\"}";

        byte[] upgraded = RecordUpgrades.upgrade(
                "access-keys", "PK1", row.formatted(stored).getBytes(UTF_8));

        assertThat(upgraded).asString(UTF_8).isEqualTo(row.formatted(current));
        assertThat(RecordUpgrades.upgrade("access-keys", "PK1", upgraded)).isEqualTo(upgraded);
    }

    @ParameterizedTest
    @CsvSource({"names", "access-keys", "notes"})
    void anUnreadableValueStays(String table) {
        byte[] damaged = {(byte) 0xa5, (byte) 0xff, 3};

        assertThat(RecordUpgrades.upgrade(table, "blog 1 end", damaged)).isEqualTo(damaged);
    }
}
