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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.RetainedCopies;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcMethods;

/** Offers the {@link PinMover}, and what trackers report about their copies, to the replica controller. */
final class ReplicaMoverService implements ReplicaMover {
    private static final StatusFilter ERRORS = new StatusFilter(TrackerStatus.PIN_ERROR.bit());
    private static final Duration STREAM_IDLE = Duration.ofMinutes(2);

    private final PeerId self;
    private final PinMover mover;
    private final Part<PinTracker> tracker;
    private final Part<RpcClient> rpc;

    ReplicaMoverService(LocalPeer peer, PinMover mover) {
        self = peer.id();
        this.mover = mover;
        tracker = peer.part(PinTracker.class);
        rpc = peer.part(RpcClient.class);
    }

    @Override
    public CompletionStage<CopySurvey> survey(Pin pin, Collection<PeerId> peers) {
        return mover.survey().ask(pin, peers);
    }

    @Override
    public List<CompletionStage<CopySurvey>> surveyAll(List<ReplicaMover.Question> questions) {
        return mover.survey().askAll(questions);
    }

    @Override
    public CompletionStage<Optional<List<PeerId>>> move(
            Pin stored, List<PeerId> targets, int required, CopySurvey survey) {
        return mover.move(stored, checked(stored, targets), required, survey.states())
                .thenApply(step -> step.map(MovePlan::allocations));
    }

    @Override
    public CompletionStage<Boolean> replace(Pin stored, List<PeerId> targets) {
        return mover.replace(stored, checked(stored, targets));
    }

    private static List<PeerId> checked(Pin stored, List<PeerId> targets) {
        if (targets.isEmpty() || stored.isEverywhere()) {
            throw new IllegalArgumentException(stored.cid() + " cannot be moved to " + targets
                    + ": a move needs a target, and a pin that is not allocated everywhere");
        }
        return targets;
    }

    @Override
    public Cursor<PinInfo> failedCopies(PeerId peer) {
        if (peer.equals(self)) {
            return tracker.get().statusAll(ERRORS);
        }
        return onFailure(
                rpc.get().stream(peer, RpcMethods.TRACKER_STATUS_ALL, Cursor.of(List.of(ERRORS)), STREAM_IDLE),
                failure -> {
                    throw RpcFailures.isUnauthorized(failure)
                            ? new ClusterException(ErrorCode.FORBIDDEN, peer + " does not trust this peer", failure)
                            : failure;
                });
    }

    @Override
    public Cursor<Cid> retainedCopies(PeerId peer) {
        if (peer.equals(self)) {
            return RetainedCopies.of(tracker.get());
        }
        return onFailure(rpc.get().stream(peer, RpcMethods.TRACKER_RETAINED, Cursor.empty(), STREAM_IDLE), failure -> {
            if (!RpcFailures.isUnknownMethod(failure) && !RpcFailures.isUnauthorized(failure)) {
                throw failure;
            }
        });
    }

    /** A stream that ends at a failure if the handler does not throw. */
    private static <T> Cursor<T> onFailure(Cursor<T> stream, Consumer<RpcException> handler) {
        return Cursors.generate(
                () -> {
                    try {
                        return stream.next();
                    } catch (RpcException e) {
                        handler.accept(e);
                        return null;
                    }
                },
                stream::close);
    }
}
