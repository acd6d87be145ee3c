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
package org.pinion.api.pinsvcapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

class PinStatesTest {
    private static final Cid CID = Cid.parse("bafkqaaa");
    private static final PeerId ONLINE =
            PeerId.ofBytes(Multihash.sha256(new byte[] {1}).bytes());
    private static final PeerId OFFLINE =
            PeerId.ofBytes(Multihash.sha256(new byte[] {2}).bytes());

    /** The states in a cluster whose pins all have that minimum. */
    static PinStates withMinimum(int minimum) {
        Pin pin = Pin.of(
                        CID,
                        PinOptions.builder()
                                .replication(minimum, minimum < 0 ? minimum : 2)
                                .build())
                .withAllocations(List.of(ONLINE, OFFLINE));
        return with(pin);
    }

    private static PinStates with(Pin pin) {
        MembershipSnapshot snapshot = fake(
                MembershipSnapshot.class,
                arguments ->
                        arguments == null ? List.of(member(ONLINE), member(OFFLINE)) : member((PeerId) arguments[0]));
        return new PinStates(
                Part.of(fake(Members.class, none -> snapshot)),
                Part.of(fake(org.pinion.spi.state.internal.PinState.class, cid -> Optional.of(pin))),
                Part.of(fake(
                        ReplicaMover.class,
                        arguments -> CompletableFuture.completedFuture(
                                new CopySurvey(Map.of(ONLINE, CopyState.COMPLETE), false)))),
                Part.of(fake(PinStorage.class, arguments -> {
                    int required = ((OwnTerms) arguments[1]).in(pin).replicationMin();
                    StorageStatus oneCopy = new StorageStatus(1, required, List.of(), List.of());
                    return fake(StorageWatch.class, any -> CompletableFuture.completedFuture(oneCopy));
                })),
                Part.of(() -> {
                    throw new AssertionError("the request has its own minimum");
                }));
    }

    private static MemberState member(PeerId peer) {
        return new MemberState(peer, "", MemberState.Role.MEMBER, true, !peer.equals(OFFLINE), "");
    }

    private static <T> T fake(Class<T> type, Function<Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer.apply(arguments)));
    }

    private static PeerPinStatus status(TrackerStatus status, String error) {
        return new PeerPinStatus("", null, List.of(), status, null, error, 0, false);
    }

    @ParameterizedTest
    @CsvSource({"1, PINNED, PINNED", "2, PINNED, PINNING", "1, PIN_ERROR, FAILED", "1, PIN_QUEUED, QUEUED"})
    void besideAnOfflineHolderAPinIsPinnedOnlyWithItsMinimum(int minimum, TrackerStatus other, PinState expected) {
        var peers = new TreeMap<>(Map.of(
                ONLINE,
                status(other, ""),
                OFFLINE,
                status(TrackerStatus.CLUSTER_ERROR, PeerPinStatus.OFFLINE + "noon")));
        GlobalPinInfo info =
                new GlobalPinInfo(CID, "", List.of(ONLINE, OFFLINE), List.of(), null, new TreeMap<>(), peers);

        assertThat(withMinimum(minimum).of(info)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, PINNING", "1, 2, PINNED", "2, 1, PINNED", "-1, 2, PINNING", "-1, -1, PINNING", "2, -1, PINNING"})
    void aRequestWithOneCopyIsPinnedOnlyIfThatIsItsMinimum(int ofRequest, int ofSharedPin, PinState expected) {
        Pin requested = Pin.of(
                CID, PinOptions.builder().replication(ofRequest, ofRequest).build());

        assertThat(withMinimum(ofSharedPin).ofFetched(requested)).isCompletedWithValue(expected);
    }

    @ParameterizedTest
    @EnumSource(PinMode.class)
    void aRequestWithOneCopyIsNotPinnedBesideAPinOfAnotherDepth(PinMode mode) {
        PinOptions.Builder two = PinOptions.builder().replication(2, 2);
        Pin requested = Pin.of(CID, two.mode(mode).build());
        Pin shared = Pin.of(
                        CID,
                        two.mode(mode == PinMode.DIRECT ? PinMode.RECURSIVE : PinMode.DIRECT)
                                .build())
                .withAllocations(List.of(ONLINE, OFFLINE));

        assertThat(with(shared).ofFetched(requested)).isCompletedWithValue(PinState.PINNING);
    }

    @ParameterizedTest
    @CsvSource({"1, PINNED", "2, PINNING"})
    void shardedContentWhoseShardsHaveOneCopyIsPinnedOnlyIfThatIsItsMinimum(int minimum, PinState expected) {
        Pin requested = Pin.of(CID, PinOptions.builder().replication(minimum, 2).build());
        PinStates states = with(new Pin(CID, PinType.META, List.of(), 0, CID, null, requested.options()));
        var peers = new TreeMap<>(Map.of(ONLINE, status(TrackerStatus.SHARDED, "")));
        GlobalPinInfo info = new GlobalPinInfo(CID, "", List.of(), List.of(), null, new TreeMap<>(), peers);

        assertThat(states.ofFetched(requested)).isCompletedWithValue(expected);
        assertThat(states.of(info)).contains(expected);
    }
}
