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
package org.pinion.cluster.pinning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;

class TrackerFeedTest {
    private static final Map<String, Object> PLAIN = Map.of("objectClass", new String[] {PinTracker.class.getName()});

    private final ManualExecutors executors = new ManualExecutors();
    private final TrackerFakes.State state = new TrackerFakes.State();
    private final TestServices services = new TestServices();
    private final TrackerFeed feed = new TrackerFeed(services.context(), executors);
    private final List<String> got = new ArrayList<>();
    private long waiting;

    /** Records the calls that it receives. */
    private final PinTracker tracker = (PinTracker) java.lang.reflect.Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {PinTracker.class}, (proxy, method, arguments) -> {
                switch (method.getName()) {
                    case "track" -> got.add("+" + number(((Pin) arguments[0]).cid()));
                    case "untrack" -> got.add("-" + number(((Pin) arguments[0]).cid()));
                    case "pinQueueSize" -> {
                        return waiting;
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                }
                return null;
            });

    @Test
    void aTrackerThatComesLateGetsThePinSetAndThenEveryChange() {
        state.add(everywhere(1));
        state.add(everywhere(2));
        services.put(PinState.class, state);
        feed.addTracker(tracker, PLAIN);
        executors.advance(TrackerFeed.PAUSE);

        feed.pinned(everywhere(3));
        feed.unpinned(everywhere(1));

        assertThat(got).containsExactly("+1", "+2", "+3", "-1");
    }

    @Test
    void aPinThatLeftThePinSetWithoutAnUnpinIsNotUntracked() {
        Datastore store = new TrackerFakes.Store();
        WriteBatch batch = new WriteBatch();
        UnpinHolds.keep(batch, everywhere(1).cid());
        store.write(batch, Datastore.Durability.LATER);
        services.put(Datastore.class, store);
        feed.addTracker(tracker, PLAIN);

        feed.unpinned(everywhere(1));
        feed.unpinned(everywhere(2));

        assertThat(got).containsExactly("-2");
    }

    @Test
    void theOrderInWhichPinSetAndTrackerComeDoesNotMatter() {
        state.add(everywhere(1));
        feed.addTracker(tracker, PLAIN);
        services.put(PinState.class, state);
        executors.advance(TrackerFeed.PAUSE);
        assertThat(got).containsExactly("+1");
    }

    @Test
    void oneThatListensToThePinSetItselfGetsNothingTwice() {
        state.add(everywhere(1));
        services.put(PinState.class, state);
        feed.addTracker(tracker, Map.of("objectClass", new String[] {
            PinTracker.class.getName(), PinsetListener.class.getName()
        }));
        executors.advance(TrackerFeed.PAUSE);
        feed.pinned(everywhere(2));
        assertThat(got).isEmpty();
    }

    @Test
    void aLargePinSetComesAsTheTrackerWorksItOff() {
        int all = 5000;
        IntStream.range(0, all).forEach(number -> state.add(everywhere(number)));
        waiting = TrackerFeed.MAX_BACKLOG + 1;
        services.put(PinState.class, state);
        feed.addTracker(tracker, PLAIN);
        executors.advance(TrackerFeed.PAUSE);
        assertThat(got).isEmpty();

        waiting = 0;
        executors.advance(TrackerFeed.PAUSE);

        assertThat(got).hasSize(all).doesNotHaveDuplicates();
    }

    @Test
    void aPinSetThatReplacesAnotherIsFedFromItsStart() {
        state.add(everywhere(2));
        services.put(PinState.class, state);
        feed.addTracker(tracker, PLAIN);
        TrackerFakes.State other = new TrackerFakes.State();
        other.add(everywhere(1));
        services.put(PinState.class, other);
        assertThat(got).containsExactly("+2", "+1");
    }

    @Test
    void oneThatWentGetsNoMore() {
        services.put(PinState.class, state);
        feed.addTracker(tracker, PLAIN);
        feed.removeTracker(tracker);
        state.pins.remove(cid(1));
        feed.pinned(everywhere(1));
        executors.advance(TrackerFeed.PAUSE);
        assertThat(got).isEmpty();
    }
}
