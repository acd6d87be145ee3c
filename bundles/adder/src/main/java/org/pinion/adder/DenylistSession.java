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

import java.io.IOException;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.denylist.Denylist;

/** Fails an add at its first blocked block, before any peer gets that block. For one thread. */
final class DenylistSession extends ForwardingSession {
    private final Denylist denylist;

    private DenylistSession(Session session, Denylist denylist) {
        super(session);
        this.denylist = denylist;
    }

    /** Returns the session itself if nothing is blocked. */
    static Session of(Session session, Denylist denylist) {
        return denylist.isEmpty() ? session : new DenylistSession(session, denylist);
    }

    @Override
    public void put(Block block, long cumulativeBytes) throws IOException {
        denylist.check(block.cid());
        super.put(block, cumulativeBytes);
    }

    @Override
    public void reuse(Cid cid, int bytes) {
        denylist.check(cid);
        super.reuse(cid, bytes);
    }
}
