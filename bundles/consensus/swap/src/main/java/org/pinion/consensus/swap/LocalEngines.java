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
package org.pinion.consensus.swap;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pinion.common.Waits;
import org.pinion.consensus.common.SwapTarget;
import org.pinion.consensus.common.SwappableEngine;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConsensusSettings;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** This peer's engines, settings and members, as a swap needs them. Thread-safe; methods block. */
final class LocalEngines {
    private static final Duration REFRESH_LIMIT = Duration.ofSeconds(15);
    private static final Duration LOAD_LIMIT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    private final Executors executors;
    private final Part<ConsensusSettings> settings;
    private final Part<Datastore> datastore;
    private final Part<Members> members;
    private final List<SwappableEngine> engines;
    private final List<SwapTarget> targets;

    LocalEngines(Parts parts, Executors executors) {
        this.executors = executors;
        settings = parts.of(ConsensusSettings.class);
        datastore = parts.of(Datastore.class);
        members = parts.of(Members.class);
        engines = parts.all(SwappableEngine.class, () -> {});
        targets = parts.all(SwapTarget.class, () -> {});
    }

    ConsensusSettings settings() {
        return settings.get();
    }

    Datastore store() {
        return datastore.get();
    }

    MembershipSnapshot snapshot() {
        return members.get().snapshot();
    }

    /** The peers that write the pin set, sorted by ID. */
    List<PeerId> members() {
        return snapshot().peers().stream()
                .filter(MemberState::writes)
                .map(MemberState::peer)
                .toList();
    }

    String name(PeerId peer) {
        Members known = members.now();
        return known == null ? peer.toString() : known.snapshot().of(peer).name();
    }

    /** Starts the bundle of an engine if it is on standby. */
    SwapTarget target(String engine) {
        settings().load(engine);
        long began = executors.nanoTime();
        while (true) {
            Optional<SwapTarget> found =
                    targets.stream().filter(one -> one.engine().equals(engine)).findFirst();
            if (found.isPresent()) {
                return found.get();
            }
            if (executors.nanoTime() - began > LOAD_LIMIT.toNanos() || !Waits.pause(POLL, new CompletableFuture<>())) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the bundle of the consensus " + engine + " does not run; see cluster:components in its shell");
            }
        }
    }

    SwapTarget.Staging stage(SwapPlan plan) {
        forget(plan.target());
        return target(plan.target()).stage(store(), plan.origin(), settings().load(plan.target()));
    }

    void forget(String engine) {
        target(engine).forget(store(), settings().load(engine));
    }

    /** Has the engines follow their row, and waits until they have started or stopped. */
    void refresh() {
        engines.stream()
                .map(SwappableEngine::refresh)
                .toList()
                .forEach(done -> Waits.await(done, REFRESH_LIMIT, "starting or stopping the consensus"));
    }

    void flush() {
        engines.forEach(SwappableEngine::flush);
    }

    /** As {@link SwappableEngine#pendingWork}, for all components of an engine. */
    Optional<String> pendingWork(String engine) {
        List<SwappableEngine> components =
                engines.stream().filter(one -> one.engine().equals(engine)).toList();
        return components.isEmpty()
                ? Optional.of("does not run the consensus " + engine)
                : components.stream().flatMap(one -> one.pendingWork().stream()).findFirst();
    }
}
