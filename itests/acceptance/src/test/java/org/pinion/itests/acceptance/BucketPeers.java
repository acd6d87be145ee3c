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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A cluster that serves one bucket over S3 at every peer, with a client that repeats no request. */
final class BucketPeers implements AutoCloseable {
    static final String BUCKET = "photos";

    final TestCluster cluster;
    final Key key;
    private final String user;
    private final boolean isShared;

    private final Map<List<Object>, S3Client> clients = new ConcurrentHashMap<>();

    /** An access key. */
    record Key(String id, String secret) {}

    /** {@code settings} changes the service.json of each peer, and gets its number. */
    BucketPeers(int count, String consensus, Path distribution, Path folder, BiConsumer<ObjectNode, Integer> settings) {
        this(count, consensus, distribution, folder, settings, peers -> {});
    }

    /** {@code beforeStart} gets the peers when their files are complete. */
    BucketPeers(
            int count,
            String consensus,
            Path distribution,
            Path folder,
            BiConsumer<ObjectNode, Integer> settings,
            Consumer<List<TestPeer>> beforeStart) {
        List<TestPeer> peers = IntStream.range(0, count)
                .mapToObj(i -> new TestPeer("peer" + i, folder.resolve("peer" + i))
                        .of(distribution)
                        .with("CLUSTER_USERS_INITIALTOKEN", SharedClusters.ADMIN_TOKEN)
                        .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN)
                        .init(TestCluster.SECRET, json -> {
                            json.withObject("/cluster").put("private", true);
                            json.withObject("/maintenance/trash").put("retention", "0s");
                            json.withObject("/api/gateway")
                                    .put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort()));
                            if (consensus.equals("raft")) {
                                RaftPeers.underRaft(json);
                            }
                            settings.accept(json, i);
                        }))
                .toList();
        if (consensus.equals("raft")) {
            RaftPeers.setInitialPeerset(peers);
        }
        cluster = TestCluster.of(peers);
        user = "ada";
        isShared = false;
        beforeStart.accept(peers);
        try {
            cluster.start();
            key = serveBucket();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Serves the bucket of a new user on a shared cluster. {@link #close} leaves its peers running, without S3. */
    BucketPeers(TestCluster running, String user) {
        cluster = running;
        this.user = user;
        isShared = true;
        key = serveBucket();
    }

    private Key serveBucket() {
        for (TestPeer peer : cluster.peers()) {
            peer.service("shell", "-c", "feature:install pinion-s3").expectSuccess();
            await("the commands of S3", () -> failureOf(peer.ctl("access-keys", "ls")));
            peer.reconfigure(json -> json.withObject("/api/s3")
                    .put("allow_public", isShared)
                    .put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort())));
        }
        await("a user", () -> failureOf(peer(0).ctl("users", "add", user)));
        Key created = createKey(0);
        retry("the bucket", () -> client(0, created).createBucket(create -> create.bucket(BUCKET)));
        return created;
    }

    private static String failureOf(Program.Result result) {
        return result.exitCode() == 0 ? "" : result.toString();
    }

    TestPeer peer(int index) {
        return cluster.peer(index);
    }

    Key createKey(int peer) {
        Map<String, String> printed = peer(peer)
                .ctl("access-keys", "create", "--user", user)
                .expectSuccess()
                .lines()
                .filter(line -> line.startsWith("AWS_"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return new Key(printed.get("AWS_ACCESS_KEY_ID"), printed.get("AWS_SECRET_ACCESS_KEY"));
    }

    S3Client client(int peer, Key used) {
        return clients.computeIfAbsent(
                List.of(peer, used),
                none -> S3Client.builder()
                        .endpointOverride(
                                URI.create("http://127.0.0.1:" + peer(peer).port("s3")))
                        .region(Region.US_EAST_1)
                        .forcePathStyle(true)
                        .overrideConfiguration(
                                overrides -> overrides.retryStrategy(strategy -> strategy.maxAttempts(1)))
                        .credentialsProvider(
                                StaticCredentialsProvider.create(AwsBasicCredentials.create(used.id, used.secret)))
                        .build());
    }

    void put(int peer, String name, String content) {
        client(peer, key).putObject(put -> put.bucket(BUCKET).key(name), RequestBody.fromString(content));
    }

    void delete(int peer, String name) {
        client(peer, key).deleteObject(delete -> delete.bucket(BUCKET).key(name));
    }

    String get(int peer, String name) {
        return client(peer, key)
                .getObjectAsBytes(get -> get.bucket(BUCKET).key(name))
                .asUtf8String();
    }

    /** The status of a GET with some key. */
    int status(int peer, Key used, String name) {
        try {
            return client(peer, used)
                    .getObjectAsBytes(get -> get.bucket(BUCKET).key(name))
                    .response()
                    .sdkHttpResponse()
                    .statusCode();
        } catch (S3Exception refused) {
            return refused.statusCode();
        }
    }

    /** All objects with their bytes, as one peer serves them. */
    Map<String, String> objects(int peer) {
        return client(peer, key).listObjectsV2Paginator(list -> list.bucket(BUCKET)).contents().stream()
                .map(S3Object::key)
                .collect(Collectors.toMap(name -> name, name -> get(peer, name)));
    }

    /** Collects the garbage on all running peers, and then reads every object at each. The first response that a peer gives has to be right. */
    void assertObjectsAfterGc(Map<String, String> expected) {
        List<Integer> running = IntStream.range(0, cluster.peers().size())
                .filter(peer -> peer(peer).isRunning())
                .boxed()
                .toList();
        for (int peer : running) {
            TestTrash.empty(peer(peer));
            await("a gc", () -> failureOf(peer(peer).ctl("ipfs", "gc", "--local")));
        }
        for (int peer : running) {
            AtomicReference<Map<String, String>> found = new AtomicReference<>();
            retry("reading at peer" + peer, () -> found.set(objects(peer)));
            assertThat(found.get()).as("the objects at peer%d", peer).isEqualTo(expected);
        }
    }

    /** Repeats a request while a client would: if there is no connection, or the status is 503. */
    void retry(String what, Runnable request) {
        await(what, () -> {
            try {
                request.run();
                return "";
            } catch (S3Exception e) {
                assertThat(e.statusCode()).as("%s: %s", what, e.getMessage()).isEqualTo(503);
                return e.getMessage();
            } catch (SdkClientException e) {
                return e.getMessage();
            }
        });
    }

    void await(String what, Await.Condition condition) {
        Await.until(what, Duration.ofMinutes(3), condition, cluster::logs);
    }

    @Override
    public void close() {
        try {
            if (isShared) {
                removeBucket();
            }
        } finally {
            clients.values().forEach(S3Client::close);
            if (!isShared) {
                cluster.close();
            }
        }
    }

    void deleteAll() {
        client(0, key)
                .listObjectsV2Paginator(list -> list.bucket(BUCKET))
                .contents()
                .forEach(object -> delete(0, object.key()));
    }

    private void removeBucket() {
        deleteAll();
        client(0, key).deleteBucket(delete -> delete.bucket(BUCKET));
        // Pins follow their objects a moment later, and a peer without S3 cannot tell that an object has ended.
        for (TestPeer peer : cluster.peers()) {
            await("the end of the objects' receipts and pins on " + peer.name(), () -> {
                String left = peer.get("/kept?local=true").body()
                        + peer.get("/allocations").body();
                return left.contains("\"receipt\"") || left.contains("object:") ? left : "";
            });
        }
        for (TestPeer peer : cluster.peers()) {
            peer.reconfigure(json -> json.withObject("/api").remove("s3"));
            peer.service("shell", "-c", "feature:uninstall pinion-s3").expectSuccess();
        }
    }
}
