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
package org.pinion.cluster.common;

import java.util.HashSet;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.records.RecordSync;

/** The exchange of records, as far as a test lets it get. */
public final class FakeRecordSync implements RecordSync {
    public final Set<PeerId> offering = new HashSet<>();
    public boolean received;
    public boolean refused;
    public int trustChanges;

    @Override
    public boolean hasReceived() {
        return received;
    }

    @Override
    public boolean isRefused() {
        return refused;
    }

    @Override
    public boolean isOfferedBy(PeerId peer) {
        return offering.contains(peer);
    }

    @Override
    public void trustChanged() {
        trustChanges++;
    }
}
