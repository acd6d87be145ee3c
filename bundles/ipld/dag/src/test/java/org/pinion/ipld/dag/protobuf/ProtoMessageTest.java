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
package org.pinion.ipld.dag.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ProtoMessageTest {
    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    @Test
    void theLastValueCountsAndOtherFieldsAreSkipped() throws IOException {
        ProtoMessage fields = ProtoMessage.of(hex("0801 0802 0a0161 1005 f80107 f8ffffff0f01"));
        assertThat(fields.number(1, -1)).isEqualTo(2);
        assertThat(fields.text(1)).isEqualTo("a");
        assertThat(fields.bytesOrNull(2)).isNull();
        assertThat(fields.number(3, -1)).isEqualTo(-1);
    }

    @Test
    void aNestedMessageCannotReachIntoItsParent() throws IOException {
        ProtoMessage fields = ProtoMessage.of(hex("0a02 0a02 1001"));
        assertThatThrownBy(() -> fields.message(1)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> fields.messages(1, each -> each)).isInstanceOf(IOException.class);
    }

    @Test
    void theBoundCoversNestedElements() throws IOException {
        byte[] message = hex("0a04 1200 1200 0a02 1200");
        assertThat(ProtoMessage.bounded(message, 5)
                        .messages(1, each -> each.list(2, bytes -> bytes).size()))
                .containsExactly(2, 1);
        assertThatThrownBy(() -> ProtoMessage.bounded(message, 4).messages(1, each -> each.list(2, bytes -> bytes)))
                .hasMessage("more than 4 elements");
    }

    @Test
    void onlyABoundedMessageRefusesGroups() throws IOException {
        byte[] message = hex("1b 0801 1c 0802");
        assertThat(ProtoMessage.of(message).number(1, 0)).isEqualTo(2);
        assertThatThrownBy(() -> ProtoMessage.bounded(message, 1)).hasMessage("groups are not used here");
    }
}
