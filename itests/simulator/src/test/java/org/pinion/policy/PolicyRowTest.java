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
package org.pinion.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.pinion.toolkit.table.RowCodec;

class PolicyRowTest {
    @Test
    void theRowThatARestoreSkipsIsTheOneThatMakesAClusterPublic() {
        assertThat(RowCodec.json(PolicyRow.class).encode(PolicyRow.PUBLIC))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(PolicyRow.PUBLIC_JSON);
    }
}
