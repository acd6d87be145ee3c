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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.scheduling.RetryScheduler;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.internal.SpaceRefusals;
import org.pinion.spi.pintracker.PinErrors;

/** A pin that finds no room says so, even when nothing can be written down any more. */
class FullDiskTest {
    private static final ClusterException FULL =
            new ClusterException(ErrorCode.STORAGE, "the disk of /data is full: 0 bytes free");

    private final TrackerWorld world = new TrackerWorld();
    private boolean full = true;

    private final AbstractTracker tracker =
            new AbstractTracker(
                    new AbstractTracker.Kind(
                            "pintracker.test", stored -> stored, TrackerSettings.DEFAULT, TrackRow::lost),
                    world.services.context(),
                    world.executors,
                    world.secrets) {
                @Override
                public CompletionStage<PinInfo> status(Cid cid) {
                    return known(cid);
                }
            };

    private final Datastore disk = (Datastore) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Datastore.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("equals")) {
                    return proxy == arguments[0];
                }
                if (full && method.getName().equals("write")) {
                    throw FULL;
                }
                try {
                    return method.invoke(world.store, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });

    private PeerPinStatus status() {
        return tracker.status(cid(1)).toCompletableFuture().join().status();
    }

    @Test
    void itsStatusBeginsWithTheWordsThatProgramsLookForAndItArrivesWhenThereIsRoom() {
        world.state.add(everywhere(1));
        full = false;
        world.serve(disk);
        full = true;

        world.ipfs.pinning.get(cid(1)).completeExceptionally(FULL);

        assertThat(status().status()).isEqualTo(TrackerStatus.PIN_ERROR);
        assertThat(status().error()).isEqualTo("disk full: the disk of /data is full: 0 bytes free");
        assertThat(PinErrors.isDiskFull(status().error())).isTrue();
        try (Cursor<PinInfo> all = tracker.statusAll(StatusFilter.ALL)) {
            assertThat(all.next().status().error()).startsWith(PinErrors.DISK_FULL);
        }

        full = false;
        world.ipfs.holds = false;
        world.executors.advance(RetryScheduler.BACKOFF.first());

        assertThat(status().status()).isEqualTo(TrackerStatus.PINNED);
        assertThat(tracker.pinned()).isEqualTo(1);
    }

    @Test
    void whatKuboSaysOfAFullDiskCountsTooAndOtherFailuresKeepTheirText() {
        assertThat(PinErrors.text(new IllegalStateException("write /data/x: no space left on device")))
                .isEqualTo("disk full: write /data/x: no space left on device");
        assertThat(PinErrors.text(new ClusterException(ErrorCode.STORAGE, "block x was removed")))
                .isEqualTo("block x was removed");
    }

    @Test
    void onlyARequestedRecoveryMakesTheNodeMeasureARefusedPinAgain() {
        List<Cid> reconsidered = new ArrayList<>();
        SpaceRefusals refusals =
                roots -> Stream.of(cid(1), cid(2)).filter(roots).forEach(reconsidered::add);
        world.serve();
        world.services.put(IpfsConnector.class, (IpfsConnector) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {IpfsConnector.class, SpaceRefusals.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "pin" -> CompletableFuture.failedFuture(FULL);
                    case "reconsider" -> method.invoke(refusals, arguments);
                    default -> method.invoke(world.ipfs, arguments);
                }));
        world.state.add(everywhere(1));
        tracker.track(everywhere(1));

        world.executors.advance(RetryScheduler.BACKOFF.first());
        assertThat(tracker.recoverRetryable().take(10)).hasSize(1);
        assertThat(reconsidered).isEmpty();

        tracker.recover(cid(1)).toCompletableFuture().join();
        assertThat(reconsidered).containsExactly(cid(1));
        tracker.recoverAll().close();
        assertThat(reconsidered).containsExactly(cid(1), cid(1), cid(2));
    }
}
