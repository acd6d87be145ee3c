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

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.toolkit.internal.MemberAgreement;

/** A cluster in which no removal is in doubt. The simulator has the other cases. */
final class AgreeingMembers implements MemberAgreement {
    @Override
    public boolean expectsRecordsFrom(PeerId peer) {
        return false;
    }

    @Override
    public boolean isComplete() {
        return true;
    }

    @Override
    public List<PeerId> unheard() {
        return List.of();
    }

    @Override
    public List<PeerId> awaited() {
        return List.of();
    }

    @Override
    public boolean allowsDeletion() {
        return true;
    }

    @Override
    public String offeredBy(PeerId peer) {
        return "";
    }

    @Override
    public void digestChanged() {}
}
