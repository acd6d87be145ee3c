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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordQuorum;

/** Simulated peers with buckets. An object's content is a number. */
final class BucketCluster implements AutoCloseable {
    static final Caller ADA = Caller.user("ada", Role.OWN, "key");
    static final String BUCKET = "photos";

    final SimulatedCluster cluster;

    private final Map<SimulatedProcess, BucketTables> tables = new HashMap<>();

    BucketCluster(SimulatedCluster.Mode mode, long seed) {
        this(new SimulatedCluster(mode, seed), 3);
    }

    BucketCluster(SimulatedCluster cluster, int peers) {
        this.cluster = cluster;
        cluster.section("maintenance.trash").put("retention", "24h");
        cluster.start(peers).peers.forEach(BucketCluster::startBundle);
        cluster.settle();
        buckets(0).create(ADA, BUCKET);
    }

    private static void startBundle(SimulatedPeer peer) {
        var unused = new BucketsComponent(
                peer.process().services.context(), peer.process().executors());
    }

    void restart(int peer) {
        cluster.peer(peer).start();
        startBundle(cluster.peer(peer));
    }

    /** Under Raft too, the running peers write each pin after its commit, as they do for content that has a pin already. */
    void letPinsFollow() {
        cluster.peers.forEach(peer -> peer.override(RecordQuorum.class, "commitsPins", none -> false));
    }

    Buckets buckets(int peer) {
        return cluster.peer(peer).get(Buckets.class);
    }

    OpenBucket open(int peer) {
        return buckets(peer).open(ADA, BUCKET);
    }

    static ObjectContent content(int number) {
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(Integer.toString(number).getBytes(StandardCharsets.UTF_8)));
        return new ObjectContent(cid, 1000, 1000, Integer.toString(number), Map.of(), List.of());
    }

    static ObjectContent empty() {
        return new ObjectContent(ObjectContent.EMPTY, 0, 0, "", Map.of(), List.of());
    }

    void put(int peer, String key, int number) {
        open(peer).put(key, content(number), Precondition.NONE);
    }

    /** As an S3 PUT: it sends content that only the cluster has, while the barrier runs. */
    void upload(int peer, String key, int number) {
        OpenBucket bucket = buckets(peer).openForUpload(ADA, BUCKET);
        bucket.checkWrite(key, Precondition.NONE);
        bucket.put(key, store(peer, bucket.bucket(), content(number)), Precondition.NONE);
    }

    /** The first half of an upload. */
    ObjectContent store(int peer, Bucket bucket, ObjectContent content) {
        if (content.size() == 0) {
            return content;
        }
        cluster.content.withdrawn.add(content.cid());
        List<PeerId> holders = SimulatedUpload.addWithoutPin(
                cluster.peer(peer),
                Pin.of(
                        content.cid(),
                        PinOptions.builder()
                                .replication(bucket.minCopies(), bucket.maxCopies())
                                .build()));
        return new ObjectContent(
                content.cid(), content.size(), content.dagBytes(), content.etag(), content.attributes(), holders);
    }

    /** The number of a key's content, or 0. */
    int read(int peer, String key) {
        return open(peer)
                .find(key)
                .map(object -> Integer.parseInt(object.content().etag()))
                .orElse(0);
    }

    /** The objects of a small bucket. */
    Map<String, ObjectContent> objects(int peer, Caller caller, String bucket) {
        return buckets(peer).open(caller, bucket).list(new ListQuery("", "", "", ListQuery.MAX_KEYS)).items().stream()
                .collect(Collectors.toMap(StoredObject::key, StoredObject::content));
    }

    /** The messages of {@code trash restore}, followed by its error if it has one. */
    static List<String> restore(SimulatedClient client, String... parameters) {
        List<String> lines = new ArrayList<>();
        try {
            ((Cursor<?>) client.call("TrashRestore", parameters))
                    .forEach(line -> lines.add((String) ((Map<?, ?>) line).get("message")));
        } catch (ClusterException e) {
            lines.add(e.code() + ": " + e.getMessage());
        }
        return lines;
    }

    static void assertRefused(BucketException.Reason reason, Runnable act) {
        assertThatThrownBy(act::run)
                .isInstanceOfSatisfying(
                        BucketException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }

    static void assertDenied(Runnable act) {
        assertRefused(BucketException.Reason.ACCESS_DENIED, act);
    }

    /** Runs something once, when a peer has read its records and is about to commit a change of a table. */
    void beforeCommit(int peer, String table, Runnable meanwhile) {
        SimulatedPeer at = cluster.peer(peer);
        RecordCommits real = at.get(RecordCommits.class);
        AtomicBoolean isPending = new AtomicBoolean(true);
        at.override(RecordCommits.class, "commit", arguments -> {
            RecordCommit commit = (RecordCommit) arguments[0];
            if (commit.writes().stream().anyMatch(write -> write.table().equals(table)) && isPending.getAndSet(false)) {
                meanwhile.run();
            }
            return real.commit(commit);
        });
    }

    /** The names that {@code trash ls} shows. */
    List<String> trash(int peer) {
        return ((List<?>)
                        cluster.peer(peer).operator().lines("TrashList").get(0).get("pins"))
                .stream().map(row -> (String) ((Map<?, ?>) row).get("name")).toList();
    }

    List<Cid> pins() {
        return cluster.peer(0).operator().list().stream().map(Pin::cid).toList();
    }

    /** The keys of the objects' rows in one of the tables of claims. */
    List<String> rows(int peer, String table) {
        return cluster.peer(peer)
                .get(ClusterRecords.class)
                .scan(table, ObjectRows.KIND + "/")
                .map(ClusterRecord::key)
                .take(Integer.MAX_VALUE);
    }

    /** What counts against a user's quota. */
    long chargedBytes(int peer, String user) {
        return cluster.peer(peer).process().all(UsageSource.class).stream()
                .mapToLong(source -> source.bytesOf(user))
                .sum();
    }

    BucketTables tables(int peer) {
        return tables.computeIfAbsent(cluster.peer(peer).process(), process -> BucketTables.open(process.parts));
    }

    /** The rows of the schedules of a peer's sweep and ledger. */
    List<String> tasks(int peer) {
        return Stream.of("buckets/due/", "claims/object/due/")
                .flatMap(prefix -> localRows(peer, prefix).stream())
                .toList();
    }

    /** The keys under a prefix on a peer's disk. */
    List<String> localRows(int peer, String prefix) {
        return SimulatedCluster.drain(cluster.peer(peer).disk.scan(Space.META, ascii(prefix), ascii(prefix + "~")))
                .stream()
                .map(row -> new String(row.key(), StandardCharsets.UTF_8))
                .toList();
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Sets the clocks of all peers ahead of the true time. */
    void setClocksAhead(Duration time) {
        cluster.peers.forEach(peer -> peer.clockOffset = time);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
