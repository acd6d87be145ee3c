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
package org.pinion.adder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.denylist.Denylist;

/** What an add may pass on to its holders. */
class MeteredSessionTest {
    @Test
    void aBlockedBlockIsNeitherSentNorReusedNorCharged() {
        List<Object> passed = new ArrayList<>();
        Session holders = (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(),
                new Class<?>[] {Session.class},
                (proxy, method, arguments) -> passed.add(method.getName()));
        Denylist everything = new Denylist() {
            @Override
            public boolean isEmpty() {
                return false;
            }

            @Override
            public boolean blocks(Cid cid) {
                return true;
            }

            @Override
            public boolean blocks(IpfsPath path) {
                return true;
            }
        };
        Session session = new MeteredSession(holders, everything, SizeLimit.NONE, AddParams.DEFAULT, passed::add, null);
        byte[] data = {1};
        Block block = new Block(Cid.v1(Cid.RAW, Multihash.sha256(data)), data);

        assertThatThrownBy(() -> session.put(block, 1)).hasMessageContaining(Denylist.REFUSAL);
        assertThatThrownBy(() -> session.reuse(block.cid(), 1)).hasMessageContaining(Denylist.REFUSAL);
        assertThat(passed).isEmpty();
    }
}
