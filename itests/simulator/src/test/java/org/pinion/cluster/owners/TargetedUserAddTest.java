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
package org.pinion.cluster.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.TargetedAdder;

/** A user's add whose pin is left to the API that makes it. */
class TargetedUserAddTest extends OwnersFixture implements AddTarget {
    private final List<Cid> roots = new ArrayList<>();

    @Test
    void itHasToFitIntoTheQuotaAndMakesNoRequest() throws IOException {
        Adder adder = a.as(ALICE).service(TargetedAdder.class).addingTo(this);
        SimulatedUpload upload = new SimulatedUpload(Pin.of(X, PinOptions.NONE), false);

        a.operator().call("SetQuota", "user=alice", "bytes=500");
        assertThatThrownBy(() -> adder.add(upload, AddParams.DEFAULT, line -> {}))
                .isInstanceOf(QuotaExceededException.class);
        a.operator().call("SetQuota", "user=alice", "bytes=1500");
        adder.add(upload, AddParams.DEFAULT, line -> {});

        assertThat(roots).containsExactly(X);
        assertThat(a.as(ALICE).list()).isEmpty();
    }

    @Override
    public void receive(int bytes) {}

    @Override
    public void pin(Pin pin, long bytes) {
        roots.add(pin.cid());
    }
}
