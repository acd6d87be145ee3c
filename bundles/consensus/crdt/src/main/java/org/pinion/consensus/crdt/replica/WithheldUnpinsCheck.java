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
package org.pinion.consensus.crdt.replica;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.text.ReportTexts;

/** Reports unpins whose content stays on this peer until other members are heard. Any thread. */
public final class WithheldUnpinsCheck {
    private static final String CODE = "unpins-withheld";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int MAX_NAMED = 3;

    private final Supplier<@Nullable MemberAgreement> agreement;
    private final LastingProblem problem;

    /** {@code agreement} supplies the service, or null while it is absent. */
    public WithheldUnpinsCheck(Supplier<@Nullable MemberAgreement> agreement, Executors executors) {
        this.agreement = agreement;
        problem = new LastingProblem(CODE, PATIENCE, executors);
    }

    /** {@code replica} is null while there is no datastore. */
    public List<Problem> problems(@Nullable Replica replica) {
        MemberAgreement members = agreement.get();
        List<PeerId> awaited =
                members == null || replica == null || !replica.unpins().isWithholding() ? List.of() : members.awaited();
        return problem.look(
                awaited.isEmpty()
                        ? null
                        : "this peer keeps the content that was unpinned at other peers until it has heard from "
                                + ReportTexts.firstOf(awaited, MAX_NAMED)
                                + " which peers were removed; start such a member, or, if it stays offline, run \"ipfs-cluster-ctl peers drain "
                                + (awaited.size() == 1 ? awaited.get(0) : "PEER") + "\", which keeps it a member");
    }
}
