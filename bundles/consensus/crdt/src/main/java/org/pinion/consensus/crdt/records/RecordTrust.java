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
package org.pinion.consensus.crdt.records;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.toolkit.internal.MemberAgreement;

/**
 * Decides how far the changes of other peers count. Any thread.
 *
 * @param self this peer
 * @param policy the trusted peers
 * @param agreement supplies the service, or null while it is absent
 * @param joined false while this peer is joining, and so does not know the members
 */
record RecordTrust(
        PeerId self, TrustPolicy policy, Supplier<@Nullable MemberAgreement> agreement, BooleanSupplier joined) {
    /** Whether no member can have removed a peer without this one's knowledge, so that received changes are final. */
    boolean isCertain() {
        MemberAgreement members = agreement.get();
        return !removalsApply() || (members != null && joined.getAsBoolean() && members.isComplete());
    }

    boolean removalsApply() {
        return !TrustInForce.trustsEverybody(policy);
    }

    /** Whether a provisional change is merged that another peer has received from {@code origin}. */
    boolean accepts(PeerId origin) {
        return !joined.getAsBoolean() || policy.isTrusted(origin);
    }
}
