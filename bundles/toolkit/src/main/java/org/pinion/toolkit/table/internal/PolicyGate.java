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
package org.pinion.toolkit.table.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Holds back what a component deletes by its settings until the cluster policy for its section is in force. At a start those settings may
 * be service.json's, because the peer's copy of the policy can be missing or stale. Once open, the gate stays open. Any thread.
 */
public final class PolicyGate {
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final String section;
    private final Parts parts;
    private volatile boolean open;

    /** A gate for a section such as {@code maintenance.trash}. It is open at once if no configuration could apply a policy. */
    public PolicyGate(String section, Parts parts) {
        this.section = section;
        this.parts = parts;
        open = parts.of(PolicySettings.class).now() == null;
    }

    /** Begins to wait. {@code opened} runs if the gate opens later, and must not block. */
    public void start(Executors executors, Runnable opened) {
        if (open) {
            return;
        }
        Part<ClusterRecords> records = parts.of(ClusterRecords.class);
        Part<ClusterPolicy> policy = parts.of(ClusterPolicy.class);
        Part<Health> ready = parts.of(Health.class, "(pinion.ready=true)");
        Job job = Job.define("policy." + section, JobScope.EVERY_PEER, parts, executors)
                .build(run -> {
                    ClusterRecords stored = records.now();
                    // A peer that is ready without records has a consensus that provides none.
                    if (!open && (stored == null ? ready.now() != null : isInForce(stored, policy.now()))) {
                        open = true;
                        opened.run();
                    }
                    run.progress(
                            open
                                    ? "in force"
                                    : "nothing expires until the bundle org.pinion.policy has applied the policy");
                    return open ? Next.IDLE : Next.after(RETRY);
                });
        List.of(records, policy, ready).forEach(part -> part.listen(job::wake));
        job.wake();
    }

    private boolean isInForce(ClusterRecords records, @Nullable ClusterPolicy policy) {
        if (records.scan(ClusterPolicy.TABLE, section + ".").take(1).isEmpty()
                && parts.of(PolicySettings.class).get().entries().values().stream()
                        .noneMatch(entry -> entry.section().equals(section))) {
            return true;
        }
        return policy != null && policy.catchUp(section);
    }

    /** Whether deletions may go ahead. Never blocks. */
    public boolean isOpen() {
        return open;
    }
}
