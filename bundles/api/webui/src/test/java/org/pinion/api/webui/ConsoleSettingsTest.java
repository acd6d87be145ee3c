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
package org.pinion.api.webui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.SectionValues;

class ConsoleSettingsTest {
    private static final Caller ADMIN = Caller.user("ada", Role.ADMIN, "token root");
    private static final Caller OPEN = Caller.operator("", "");

    private static ConsoleSettings settings(String changes, String gateway) {
        return ConsoleSettings.of(SectionValues.of(Map.of("change.settings", changes, "gateway.url", gateway)));
    }

    @Test
    void letsOnlyUsersChangeSettings() {
        ConsoleSettings settings = settings("users", "");
        assertThat(settings.rules(ADMIN).obstacle()).isEmpty();
        assertThat(settings.rules(OPEN).obstacle()).contains("administrator's token");
        assertThatThrownBy(settings.rules(OPEN)::requireChanges).isInstanceOf(ClusterException.class);
    }

    @Test
    void letsAnybodyOrNobodyChangeSettingsWhenTheSectionSaysSo() {
        assertThat(settings("anyone", "").rules(OPEN).obstacle()).isEmpty();
        assertThat(settings("anyone", "")
                        .rules(Caller.user("bo", Role.MANAGE, "token ops"))
                        .obstacle())
                .contains("administrators");
        assertThat(settings("nobody", "").rules(ADMIN).obstacle()).contains("nobody");
    }

    @Test
    void namesTheGatewayWithoutASlashAtItsEnd() {
        assertThat(settings("users", "https://g.example/").gateway()).isEqualTo("https://g.example");
    }
}
