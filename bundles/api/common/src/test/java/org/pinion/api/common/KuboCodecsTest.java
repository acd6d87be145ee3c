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
package org.pinion.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;

/** Codec names and errors. */
class KuboCodecsTest {
    @Test
    void codecsAreNamedOrNumberedAndFailAsKubosDo() {
        assertThat(List.of("dag-json", "0x129", "297")).allMatch(name -> KuboCodecs.code(name) == 0x129);
        assertThatThrownBy(() -> KuboCodecs.code("nope")).hasMessage("unknown multicodec: \"nope\"");
        assertThatThrownBy(() -> KuboCodecs.encode(Cid.RAW, "x")).isInstanceOf(KuboApiException.class);
        assertThatThrownBy(() -> KuboCodecs.decode(0x7777, new byte[0])).hasMessageContaining("no decoder");
    }
}
