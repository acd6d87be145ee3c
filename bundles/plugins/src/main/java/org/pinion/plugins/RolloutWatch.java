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
package org.pinion.plugins;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.plugins.RolloutProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;

/** The progress of a revision for a client. The rollout goes on without it. For one thread. */
final class RolloutWatch implements Cursor<RolloutProgress> {
    /** Shorter than the idle timeouts of proxies. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(20);

    private static final int MAX_HEARTBEATS = 45;

    private final PluginServices services;
    private PluginRevision revision;
    private int reported;
    private int heartbeats;
    private boolean ended;

    RolloutWatch(PluginServices services, PluginRevision revision) {
        this.services = services;
        this.revision = revision;
    }

    @Override
    public @Nullable RolloutProgress next() {
        if (ended) {
            return null;
        }
        if (!services.readiness().poll(HEARTBEAT, this::hasNews)) {
            return heartbeat();
        }
        heartbeats = 0;
        if (reported < revision.rollout().lines().size()) {
            return new RolloutProgress(revision.rollout().lines().get(reported++), false);
        }
        ended = true;
        if (revision.is(Rollout.Phase.FAILED)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    revision.label() + " has failed and was rolled back: "
                            + revision.rollout().failure());
        }
        return new RolloutProgress(
                revision.release() == null ? revision.name() + " is removed" : revision.label() + " is rolled out",
                true);
    }

    private boolean hasNews() {
        revision = services.store().rows().get(revision.key()).orElse(revision);
        return revision.isFinished() || reported < revision.rollout().lines().size();
    }

    private RolloutProgress heartbeat() {
        if (++heartbeats > MAX_HEARTBEATS) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    revision.label() + " has not advanced for "
                            + HEARTBEAT.multipliedBy(MAX_HEARTBEATS).toMinutes()
                            + " minutes, and may still do so; see \"plugins ls\" and \"jobs ls\"");
        }
        return new RolloutProgress(
                "still waiting"
                        + services.participation().members().stream()
                                .filter(member -> Objects.equals(
                                        member.peer(), revision.rollout().turn()))
                                .map(member -> " for " + member.name())
                                .findFirst()
                                .orElse(""),
                false);
    }

    @Override
    public void close() {
        ended = true;
    }
}
