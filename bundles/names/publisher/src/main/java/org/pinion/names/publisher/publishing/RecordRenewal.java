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
package org.pinion.names.publisher.publishing;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;

/**
 * Signs the records of live versions again before they expire. Two peers that do so at once sign the same value and sequence, so either
 * record will do. For the step of one job; blocks.
 */
public final class RecordRenewal {
    /** Records expire by the wall clock, which timers do not follow. */
    private static final Next CLOCK_CHECK = Next.after(Duration.ofMinutes(1));

    private final NameStore store;
    private final NamePublisher publisher;
    private final RecordSigner signer;
    private final PublishingPeers peers;
    private final Executors executors;

    /** Since when this peer has left each name that is due to another one. */
    private final Map<String, Long> leftNanos = new HashMap<>();

    /** Does nothing until it is called. */
    public RecordRenewal(
            NameStore store, NamePublisher publisher, RecordSigner signer, PublishingPeers peers, Executors executors) {
        this.store = store;
        this.publisher = publisher;
        this.signer = signer;
        this.peers = peers;
        this.executors = executors;
    }

    /** Signs the live version with each key whose record is missing or due, if that falls to this peer. */
    public Next renew(JobRun run, VersionHistory history, NameSettings settings) {
        String name = history.name();
        NameVersion live = history.live().orElse(null);
        if (live == null || history.keys().isEmpty()) {
            leftNanos.remove(name);
            return Next.IDLE;
        }
        boolean isTaken = isSequenceTaken(history, live);
        Next next = CLOCK_CHECK;
        List<NameKey> due = new ArrayList<>();
        for (NameKey key : isTaken ? history.keys().subList(0, 1) : history.keys()) {
            Instant time = isTaken ? Instant.MIN : dueAt(history.records().get(key.ipnsName()), live, settings);
            if (time.isAfter(executors.clock().instant())) {
                next = next.orSooner(Next.at(time, executors.clock()));
            } else if (peers.isHolder(key)) {
                due.add(key);
            }
        }
        if (!due.isEmpty()) {
            if (!isMyTurn(run, name, due)) {
                return Next.after(JobRun.TAKEOVER);
            }
            if (isTaken) {
                publisher.supersede(name);
            } else {
                sign(name, live, due);
            }
        }
        leftNanos.remove(name);
        return next;
    }

    private static Instant dueAt(@Nullable IpnsRecord record, NameVersion live, NameSettings settings) {
        Duration interval = Collections.min(
                List.of(settings.republishInterval(), settings.lifetime().dividedBy(2)));
        return record == null || record.sequence() != live.sequence()
                ? Instant.MIN
                : record.validUntil().minus(settings.lifetime()).plus(interval);
    }

    /** The name chooses the peer, because the records of all its keys are in one row. */
    private boolean isMyTurn(JobRun run, String name, List<NameKey> keys) {
        long now = executors.nanoTime();
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return keys.stream().anyMatch(key -> run.isMine(bytes, peer -> peers.isHolder(key, peer)))
                || now - leftNanos.computeIfAbsent(name, first -> now) >= JobRun.TAKEOVER.toNanos();
    }

    private void sign(String name, NameVersion live, List<NameKey> keys) {
        Map<String, byte[]> signed = new HashMap<>();
        keys.forEach(key -> signer.signHere(key, live).ifPresent(bytes -> signed.put(key.text(), bytes)));
        if (signed.isEmpty()) {
            throw new ClusterException(ErrorCode.STORAGE, "its encrypted key is damaged; import it again");
        }
        store.put(name, live.withRecords(signed));
    }

    /** Whether a peer in another partition, or the former owner of a key, has used the sequence of the live version. */
    private static boolean isSequenceTaken(VersionHistory history, NameVersion live) {
        return history.keys().stream().anyMatch(key -> key.lastSequence() >= live.sequence())
                || history.versions().stream()
                        .anyMatch(other -> other.sequence() == live.sequence()
                                && !other.cid().equals(live.cid()));
    }
}
