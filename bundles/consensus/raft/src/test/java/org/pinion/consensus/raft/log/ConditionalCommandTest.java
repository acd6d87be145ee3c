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
package org.pinion.consensus.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.state.ProtobufPinCodec;

class ConditionalCommandTest {
    private final PinCodec codec = new ProtobufPinCodec();

    private ConditionalCommand command(int number, Pin read, Intent intent) {
        return ConditionalCommand.of(
                new PinWrite(PinVersions.of(cid(number), read), everywhere(number), intent), codec);
    }

    @Test
    void theLeaderAcceptsTheFirstChangeOfEachPinThatIsAsItWasRead() {
        TrackerFakes.State pins = new TrackerFakes.State();
        pins.add(everywhere(1));
        List<ConditionalCommand> sent = List.of(
                command(1, TrackerFakes.direct(1), Intent.OPERATOR),
                command(1, everywhere(1), Intent.REMOVE),
                command(2, null, Intent.OPERATOR),
                command(3, null, Intent.OPERATOR),
                command(3, null, Intent.OPERATOR));
        byte[] request = ConditionalCommand.encode(sent);
        List<ConditionalCommand> received = ConditionalCommand.decode(ByteBuffer.wrap(request));

        BitSet accepted = ConditionalCommand.check(
                received,
                new PinStorage(new TrackerFakes.Store(), pins, stub(PinStateWriter.class, Map.of()), codec),
                Set.of(cid(2)));

        assertThat(accepted.stream()).containsExactly(1, 3);
        List<PinCommand> entry = ConditionalCommand.changes(received, accepted);
        assertThat(entry.get(0).value()).isNull();
        assertThat(ConditionalCommand.positions(sent, entry)).isEqualTo(accepted);
        assertThat(request)
                .hasSizeLessThanOrEqualTo(
                        1 + sent.stream().mapToInt(ConditionalCommand::bytes).sum());
    }

    @Test
    void anEmptyGroupIsARequestButNoBytesAreNone() {
        assertThat(ConditionalCommand.decode(ByteBuffer.wrap(ConditionalCommand.encode(List.of()))))
                .isEmpty();
        assertThatThrownBy(() -> ConditionalCommand.decode(ByteBuffer.allocate(0)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
