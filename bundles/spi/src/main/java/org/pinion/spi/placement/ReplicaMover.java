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
package org.pinion.spi.placement;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.flow.Cursor;

/**
 * Changes the allocations of stored pins without losing content. It keeps no state about a move: the allocations list the
 * targets first and the sources after them, so any peer can take the next step. Any thread that may block on the disk;
 * completions must not block.
 */
public interface ReplicaMover {
    /** Asks peers for their copy of a pin. The stage never fails; peers that are offline or silent are {@code UNKNOWN}. */
    CompletionStage<CopySurvey> survey(Pin pin, Collection<PeerId> peers);

    /** As {@link #survey} for many pins, with shared requests to each peer. The stages are in the order of the questions. */
    List<CompletionStage<CopySurvey>> surveyAll(List<Question> questions);

    /**
     * Takes a pin one step towards other allocations, and changes nothing else about it. Holders that may have the content
     * stay allocated after the targets until enough targets have a complete copy.
     *
     * @param targets the allocations at the end of the move; not empty
     * @param required the complete copies that the targets need; raised to {@code replication_factor_min}
     * @param survey a recent survey of the pin's holders
     * @return the allocations after the step; empty if the pin was changed or removed meanwhile, and was left as it is
     */
    CompletionStage<Optional<List<PeerId>>> move(Pin stored, List<PeerId> targets, int required, CopySurvey survey);

    /**
     * Replaces the allocations in one write, which can lose content: for a holder that an operator has given up.
     *
     * @param targets not empty
     * @return false if the pin was changed or removed meanwhile, and was left as it is
     */
    CompletionStage<Boolean> replace(Pin stored, List<PeerId> targets);

    /**
     * The pins whose last attempt failed on a peer. Opening and reading block.
     *
     * @throws ClusterException {@code FORBIDDEN}, possibly while reading, if the peer does not trust this one
     */
    Cursor<PinInfo> failedCopies(PeerId peer);

    /**
     * The pins of which a peer retains a copy without being allocated. Empty for peers of IPFS Cluster, which retain nothing,
     * and for a peer that does not trust this one. Opening and reading block.
     */
    Cursor<Cid> retainedCopies(PeerId peer);

    /**
     * One pin of a survey.
     *
     * @param pin the stored version
     * @param peers the peers to ask
     */
    record Question(Pin pin, List<PeerId> peers) {
        /** Copies the peers. */
        public Question {
            peers = List.copyOf(peers);
        }
    }
}
