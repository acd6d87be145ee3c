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
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** Passes every call to another session, as the base of those that check blocks on their way. For one thread. */
abstract class ForwardingSession implements Session {
    private final Session session;

    ForwardingSession(Session session) {
        this.session = session;
    }

    @Override
    public void put(Block block, long cumulativeBytes) throws IOException {
        session.put(block, cumulativeBytes);
    }

    @Override
    public List<Optional<RemoteLeases.Location>> locate(List<Cid> blocks) {
        return session.locate(blocks);
    }

    @Override
    public void reuse(Cid cid, int bytes) {
        session.reuse(cid, bytes);
    }

    @Override
    public void keepAlive() {
        session.keepAlive();
    }

    @Override
    public List<PeerId> allocations() {
        return session.allocations();
    }

    @Override
    public List<PeerId> holders() {
        return session.holders();
    }

    @Override
    public boolean takesTreeBlocks() {
        return session.takesTreeBlocks();
    }

    @Override
    public void root(Cid cid) throws IOException {
        session.root(cid);
    }

    @Override
    public void finish(List<Cid> roots) throws IOException {
        session.finish(roots);
    }

    @Override
    public void close() {
        session.close();
    }
}
