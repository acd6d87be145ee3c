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
package org.pinion.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/** The requests of a {@link RandomBucketRun}. Each runs in its peer's process, and is checked when it ends. */
final class RandomBucketRequests {
    static final List<String> KEYS = List.of("a", "b", "c");

    private static final String REVOCATIONS = "access-key-revocations";
    private static final Table<String> REVOKED =
            Table.of(REVOCATIONS, RowCodec.TEXT).withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true));

    private final BucketCluster buckets;
    private final Consumer<String> log;
    private final KeyHistory history = new KeyHistory();
    private final List<String> violations = new ArrayList<>();

    /** The access keys whose revocation was acknowledged. */
    final List<String> revoked = new ArrayList<>();

    /** The peer of each write that has not been acknowledged, by its content. */
    final Map<Cid, SimulatedPeer> unfinished = new HashMap<>();

    private int accessKeys;

    RandomBucketRequests(BucketCluster buckets, Consumer<String> log) {
        this.buckets = buckets;
        this.log = log;
    }

    /** Fails if a request has ended as it must not. */
    void check() {
        assertThat(violations).isEmpty();
    }

    private <T> CompletableFuture<T> send(SimulatedPeer peer, String what, Supplier<T> request) {
        log.accept(peer + ": " + what);
        return peer.process().call(request).whenComplete((result, failure) -> {
            log.accept("    " + peer + ": " + what + ": " + (failure == null ? result : failure.getMessage()));
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof RuntimeException && !(cause instanceof ClusterException)) {
                violations.add(what + " at " + peer + " fails with " + cause);
            }
        });
    }

    /** One object in five is empty, so that it has no owner and leaves no end. */
    static ObjectContent content(int number) {
        return number % 5 == 0
                ? new ObjectContent(ObjectContent.EMPTY, 0, 0, Integer.toString(number), Map.of(), List.of())
                : BucketCluster.content(number);
    }

    CompletableFuture<?> write(SimulatedPeer peer, String key, boolean isDeletion) {
        KeyHistory.Write write = history.begin(key, isDeletion);
        unfinished.put(content(write.number).cid(), peer);
        if (write.number % 3 == 0) {
            tag(buckets.cluster.peer((peer.index + 1) % buckets.cluster.peers.size()), key, write.number);
        }
        return send(peer, write.toString(), () -> {
            if (isDeletion) {
                buckets.open(peer.index).remove(List.of(key));
            } else if (write.number % 4 == 0) {
                // The holders fetch this content, so its pin comes first.
                buckets.open(peer.index).put(key, content(write.number), Precondition.NONE);
            } else {
                OpenBucket bucket = buckets.buckets(peer.index).openForUpload(BucketCluster.ADA, BucketCluster.BUCKET);
                bucket.checkWrite(key, Precondition.NONE);
                bucket.put(key, buckets.store(peer.index, bucket.bucket(), content(write.number)), Precondition.NONE);
            }
            write.acknowledge();
            unfinished.remove(content(write.number).cid());
            return "acknowledged";
        });
    }

    /** No read may notice it, whatever it races with. */
    private void tag(SimulatedPeer peer, String key, int number) {
        if (peer.isUp()) {
            var unused = send(peer, "tag " + key, () -> {
                buckets.open(peer.index).setTags(key, Map.of("during", Integer.toString(number)));
                return "acknowledged";
            });
        }
    }

    CompletableFuture<Integer> read(SimulatedPeer peer, String key) {
        long began = history.tick();
        return send(peer, "get " + key, () -> {
            int number = buckets.read(peer.index, key);
            checkRead(peer, key, began, number);
            return number;
        });
    }

    CompletableFuture<?> list(SimulatedPeer peer) {
        long began = history.tick();
        return send(peer, "list", () -> {
            Map<String, Integer> listed = new TreeMap<>();
            buckets.open(peer.index)
                    .list(new ListQuery("", "", "", ListQuery.MAX_KEYS))
                    .items()
                    .forEach(object -> listed.put(
                            object.key(), Integer.parseInt(object.content().etag())));
            KEYS.forEach(key -> checkRead(peer, key, began, listed.getOrDefault(key, 0)));
            return listed;
        });
    }

    private void checkRead(SimulatedPeer peer, String key, long began, int number) {
        List<Integer> possible = history.possible(key, began);
        if (!possible.contains(number)) {
            violations.add(peer + " reads " + key + " = " + number + " instead of one of " + possible);
        }
    }

    void revoke(SimulatedPeer peer) {
        String accessKey = "key" + ++accessKeys;
        Parts parts = peer.process().parts;
        var unused = send(peer, "revoke " + accessKey, () -> {
            RecordCommit.Outcome outcome = new Commits(parts)
                    .begin()
                    .put(REVOKED.open(parts), accessKey, "")
                    .commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
            if (outcome == RecordCommit.Outcome.STORED_AT_MAJORITY) {
                revoked.add(accessKey);
            }
            return outcome;
        });
    }

    /** A request of a caller whom the peer has just authenticated, because it may not know of the revocation. */
    CompletableFuture<?> useRevoked(SimulatedPeer peer, String accessKey) {
        Caller caller = new CredentialTerms(List.of(new CredentialTerms.Revocation(REVOCATIONS, accessKey)), null)
                .attachTo(BucketCluster.ADA);
        return send(peer, "open with the revoked " + accessKey, () -> {
            buckets.buckets(peer.index).open(caller, BucketCluster.BUCKET);
            return violations.add(peer + " serves the revoked " + accessKey);
        });
    }
}
