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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.json.model.overview.PeerUrls;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** The S3 API, installed into a running private cluster, with clients that are not ours. The last test kills a peer. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class S3ApiTest {
    private static final String TOOLS = "S3_TOOLS";
    private static final int PART_BYTES = 5 << 20;

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static Map<String, String> ada;
    private static final List<S3Client> CLIENTS = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(3, folder, json -> json.withObject("/cluster").put("private", true));
        cluster.peers()
                .forEach(peer -> peer.with("CLUSTER_USERS_INITIALTOKEN", SharedClusters.ADMIN_TOKEN)
                        .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN));
        TestCluster.viewOf(cluster.peers().subList(0, 2)).start();
        ctl("users", "add", "ada");
        assertThat(cluster.peer(0).ctl("access-keys", "ls").err()).contains("pinion-api-s3");

        // The members share this machine, so each has to choose its own port.
        Program.Result first = cluster.peer(0).ctl("s3", "setup", "--user", "ada", "--listen", TeamPeer.address(0));
        assertThat(first.expectSuccess())
                .contains("AWS_ENDPOINT_URL=" + s3Url(0) + "\n", "# peer1 serves S3 at " + s3Url(1) + "\n")
                .contains("# This key opens the buckets of the user ada;");
        assertThat(first.err()).contains("only on the peer's machine");
        ada = variables(first.out());
        startALaterMember(cluster.peer(2));
        setUpOnAllInterfaces();

        for (TestPeer peer : cluster.peers()) {
            peer.reconfigure(json ->
                    json.withObject("/api/s3").put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort())));
        }
        assertThat(ctl("s3", "setup", "--rclone"))
                .contains("type = s3", "endpoint = " + endpoint(0), "# peer2 serves S3 at " + endpoint(2))
                .contains("the buckets of the user admin;");
        ada.put("AWS_ENDPOINT_URL", endpoint(0).toString());
        IntStream.range(0, 3).forEach(peer -> CLIENTS.add(client(peer, ada)));
    }

    @AfterAll
    static void stop() {
        CLIENTS.forEach(S3Client::close);
        cluster.close();
    }

    private static String s3Url(int peer) {
        return urls(cluster.peer(peer)).s3().url();
    }

    private static PeerUrls urls(TestPeer peer) {
        ClientSettings settings = ClientSettings.of(Multiaddr.parse(TeamPeer.address(peer.apiPort())));
        try (ClusterClient client = new ClusterClient(settings.withToken(SharedClusters.ADMIN_TOKEN))) {
            return client.urls();
        }
    }

    private static void startALaterMember(TestPeer later) {
        later.start();
        cluster.peers().forEach(cluster::awaitAllPeersSeenBy);
        Await.until(
                "the later member has saved S3 and serves it",
                Duration.ofMinutes(2),
                () -> later.configuration().at("/api/s3").isObject()
                        ? (s3Url(2).isEmpty() ? "no URL" : "")
                        : "no section",
                later::log);
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(
                                peer.configuration().at("/cluster/features").toString())
                        .contains("pinion-s3"));
    }

    private static void setUpOnAllInterfaces() {
        Program.Result open = cluster.peer(0).ctl("s3", "setup", "--role", "manage", "--listen", "/ip4/0.0.0.0/tcp/0");
        Map<String, String> printed = variables(open.expectSuccess());
        URI endpoint = URI.create(printed.get("AWS_ENDPOINT_URL"));

        assertThat(open.out()).contains("the buckets of all users");
        // A machine without a network has only its loopback address.
        assertThat(open.err()).contains(endpoint.getHost().equals("127.0.0.1") ? "only on the peer's" : "has no TLS");
        try (S3Client client = client(endpoint, printed)) {
            assertThat(client.listBuckets().buckets()).isEmpty();
        }
    }

    private static String ctl(String... words) {
        return cluster.peer(0).ctl(words).expectSuccess();
    }

    private static Map<String, String> variables(String printed) {
        return printed.lines()
                .filter(line -> line.startsWith("AWS_"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static URI endpoint(int peer) {
        return URI.create("http://127.0.0.1:" + cluster.peer(peer).port("s3"));
    }

    private static StaticCredentialsProvider credentials(Map<String, String> key) {
        return StaticCredentialsProvider.create(
                AwsBasicCredentials.create(key.get("AWS_ACCESS_KEY_ID"), key.get("AWS_SECRET_ACCESS_KEY")));
    }

    private static S3Client client(int peer, Map<String, String> key) {
        return client(endpoint(peer), key);
    }

    private static S3Client client(URI endpoint, Map<String, String> key) {
        return S3Client.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(credentials(key))
                .build();
    }

    private static S3Client at(int peer) {
        return CLIENTS.get(peer);
    }

    private static byte[] bytes(int seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static ResponseBytes<GetObjectResponse> get(int peer, String bucket, String key) {
        return at(peer).getObjectAsBytes(get -> get.bucket(bucket).key(key).checksumMode(ChecksumMode.ENABLED));
    }

    private static String cidOf(byte[] content) throws IOException {
        Path file = Files.write(Files.createTempFile(folder, "content", ""), content);
        return ctl("add", "--cid-version", "1", "--no-pin", "-Q", file.toString())
                .strip();
    }

    private static void assertRefused(String code, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
    }

    @Test
    void anObjectIsReadAtAnotherPeerWithItsMetadataAndTheCidOfAdd() throws IOException {
        at(0).createBucket(create -> create.bucket("site"));
        String key = "a b+c;é/<x>&y=%41.html";
        byte[] content = bytes(1, 600_000);
        at(1).putObject(
                        put -> put.bucket("site")
                                .key(key)
                                .contentType("text/html; charset=UTF-8")
                                .metadata(Map.of("mtime", "1")),
                        RequestBody.fromBytes(content));
        ResponseBytes<GetObjectResponse> read = get(2, "site", key);
        assertThat(read.asByteArray()).isEqualTo(content);
        assertThat(read.response().contentType()).isEqualTo("text/html; charset=UTF-8");
        assertThat(read.response().metadata()).isEqualTo(Map.of("mtime", "1", "cid", cidOf(content)));
        assertThat(at(0).getObjectAsBytes(get -> get.bucket("site").key(key).range("bytes=262140-262150"))
                        .asByteArray())
                .isEqualTo(Arrays.copyOfRange(content, 262_140, 262_151));
        assertRefused(
                "PreconditionFailed",
                () -> at(0).getObjectAsBytes(get -> get.bucket("site").key(key).ifMatch("\"other\"")));

        at(2).copyObject(copy -> copy.sourceBucket("site")
                .sourceKey(key)
                .destinationBucket("site")
                .destinationKey("docs/copy"));
        at(0).putObject(put -> put.bucket("site").key("empty"), RequestBody.empty());
        assertThat(get(1, "site", "empty").asByteArray()).isEmpty();
        assertRefused(
                "InvalidRange",
                () -> at(1).getObjectAsBytes(
                                get -> get.bucket("site").key("empty").range("bytes=0-9")));
        assertThatThrownBy(() -> at(0).getObjectAsBytes(get -> get.bucket("site")
                        .key(key)
                        .checksumMode(ChecksumMode.ENABLED)
                        .ifNoneMatch(read.response().eTag())))
                .isInstanceOfSatisfying(S3Exception.class, e -> {
                    assertThat(e.statusCode()).isEqualTo(304);
                    assertThat(e.awsErrorDetails().sdkHttpResponse().headers())
                            .doesNotContainKey("x-amz-checksum-crc32");
                });
        assertThat(at(1).listObjectsV2Paginator(list -> list.bucket("site").maxKeys(1))
                        .contents())
                .extracting(S3Object::key)
                .containsExactly(key, "docs/copy", "empty");
        Path copy = folder.resolve("snapshot");
        ctl("get", "-o", copy.toString(), ctl("buckets", "snapshot", "site").strip());
        assertThat(copy.resolve("docs/copy")).hasBinaryContent(content);
        assertThat(copy.resolve("empty")).isEmptyFile();

        assertRefused("BucketNotEmpty", () -> at(0).deleteBucket(delete -> delete.bucket("site")));
        List<ObjectIdentifier> all = Stream.of(key, "docs/copy", "empty")
                .map(one -> ObjectIdentifier.builder().key(one).build())
                .toList();
        at(2).deleteObjects(delete -> delete.bucket("site").delete(objects -> objects.objects(all)));
        assertRefused("NoSuchKey", () -> get(0, "site", key));
        at(1).deleteBucket(delete -> delete.bucket("site"));
        assertRefused("NoSuchBucket", () -> get(2, "site", key));
    }

    @Test
    void thePartsOfAnUploadGoToAnyPeerAndHaveTheCidOfOneAdd() throws IOException {
        at(0).createBucket(create -> create.bucket("large"));
        byte[] content = bytes(2, PART_BYTES + 300_000);
        String id = at(0).createMultipartUpload(begin -> begin.bucket("large")
                        .key("k")
                        .checksumAlgorithm(ChecksumAlgorithm.CRC32)
                        .checksumType(ChecksumType.FULL_OBJECT))
                .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int number : List.of(1, 2)) {
            byte[] piece = Arrays.copyOfRange(
                    content, (number - 1) * PART_BYTES, Math.min(content.length, number * PART_BYTES));
            String etag = at(number)
                    .uploadPart(
                            part -> part.bucket("large").key("k").uploadId(id).partNumber(number),
                            RequestBody.fromBytes(piece))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        for (int peer : List.of(0, 1)) {
            assertThat(at(peer).completeMultipartUpload(end -> end.bucket("large")
                                    .key("k")
                                    .uploadId(id)
                                    .multipartUpload(list -> list.parts(parts)))
                            .eTag())
                    .endsWith("-2\"");
        }
        ResponseBytes<GetObjectResponse> read = get(2, "large", "k");
        assertThat(read.asByteArray()).isEqualTo(content);
        assertThat(read.response().checksumCRC32()).isNotNull();
        assertThat(read.response().metadata()).containsEntry("cid", cidOf(content));
        assertThat(at(2).listMultipartUploads(list -> list.bucket("large")).uploads())
                .isEmpty();

        String cid = read.response().metadata().get("cid");
        Await.until(
                "the release of the parts",
                Duration.ofMinutes(1),
                () -> ctl("pin", "ls", "--name", "bucket large").lines().count() == 1 ? "" : "they are pinned",
                cluster::logs);
        assertThat(ctl("buckets", "show", "large")).contains(cid);
        ctl("buckets", "set", "--min-copies", "1", "--max-copies", "3", "large");
        assertThat(ctl("buckets", "ls")).containsPattern("large\\s+ada\\s+1\\s+5.5 MB\\s+1\\s+3");
        assertThat(ctl("pin", "ls")).doesNotContain(cid);
        assertThat(ctl("pin", "ls", "--objects")).contains(cid);
        assertThat(ctl("trash", "ls")).doesNotContain("bucket large");
        ctl("pin", "add", cid);
        assertThat(ctl("pin", "ls")).contains(cid);
    }

    private static BucketFeatureScenarios scenarios(String bucket) {
        return new BucketFeatureScenarios(cluster.peer(0), at(0), at(1), endpoint(2), bucket);
    }

    @Test
    void aPolicyOpensOnlyItsPrefixOnceAnAdministratorAllowsIt() throws Exception {
        scenarios("public").openAPrefixAndCloseIt();
    }

    @Test
    void aLifecycleRuleExpiresTheObjectsWithItsTag() {
        scenarios("tagged").tagAnObjectAndLetARuleExpireIt();
    }

    @Test
    void anObjectIsReadAndDescribedByItsParts() {
        scenarios("parts").readThePartsOfAnObject();
    }

    @Test
    void aKeyForBackupsStaysInItsPrefixAndDestroysNothing() {
        Map<String, String> key = variables(ctl(
                "access-keys",
                "create",
                "--user",
                "ada",
                "--role",
                "add",
                "--bucket",
                "laptops",
                "--prefix",
                "my laptop/"));
        try (S3Client backup = client(2, key)) {
            scenarios("laptops").backUpWithAKeyThatCannotDestroy(backup);
        }
        assertThat(ctl("access-keys", "ls")).contains("laptops/my laptop/");
    }

    @Test
    void whatIsWrongOrForeignStoresAndReadsNothing() throws Exception {
        at(0).createBucket(create -> create.bucket("secret"));
        at(0).putObject(put -> put.bucket("secret").key("k"), RequestBody.fromString("old"));
        assertRefused(
                "BadDigest",
                () -> at(1).putObject(
                                put -> put.bucket("secret").key("k").checksumCRC32("AAAAAA=="),
                                RequestBody.fromString("new")));
        assertRefused(
                "NotImplemented",
                () -> at(1).putObject(
                                put -> put.bucket("secret").key("k").ifNoneMatch("*"), RequestBody.fromString("new")));
        ctl("users", "add", "bob");
        Map<String, String> bob = variables(ctl("access-keys", "create", "--user", "bob"));
        try (S3Client other = client(1, bob);
                S3Client guessing = client(
                        1,
                        Map.of("AWS_ACCESS_KEY_ID", ada.get("AWS_ACCESS_KEY_ID"), "AWS_SECRET_ACCESS_KEY", "guess"))) {
            assertRefused("SignatureDoesNotMatch", guessing::listBuckets);
            assertRefused(
                    "AccessDenied",
                    () -> other.getObjectAsBytes(get -> get.bucket("secret").key("k")));
            assertThat(other.listBuckets().buckets()).isEmpty();
            cluster.peer(1)
                    .ctl("access-keys", "rm", bob.get("AWS_ACCESS_KEY_ID"))
                    .expectSuccess();
            assertRefused("InvalidAccessKeyId", other::listBuckets);
        }
        URI link = presigned("secret", "k");
        assertThat(fetch(link).body()).isEqualTo("old");
        assertThat(fetch(endpoint(2).resolve("/secret/k")).statusCode()).isEqualTo(403);
        assertThat(cluster.logs() + ctl("audit", "export"))
                .contains("secret/k")
                .doesNotContain(
                        ada.get("AWS_SECRET_ACCESS_KEY"), link.getQuery().replaceFirst(".*Signature=", ""));
    }

    @Test
    void aTokenThatSeesAllPinsSharesNoContentOfOthersUnderAnyOfItsNames() throws IOException {
        at(0).createBucket(create -> create.bucket("payroll"));
        at(0).putObject(put -> put.bucket("payroll").key("may.txt"), RequestBody.fromString("salaries of May"));
        String object = get(0, "payroll", "may.txt").response().metadata().get("cid");
        Path diary = Files.createDirectories(folder.resolve("diary"));
        Files.writeString(diary.resolve("monday.txt"), "rain");
        String pin = ctl("add", "-r", "-Q", "--name", "diary", diary.toString()).strip();
        ctl("users", "add", "auditor");
        String token = ctl("tokens", "create", "--user", "auditor", "--role", "read", "--all-pins", "--name", "audit")
                .strip();

        for (String reference : List.of(
                pin,
                "/ipfs/" + pin + "/monday.txt",
                "diary",
                "diary/monday.txt",
                object,
                "payroll/may.txt",
                "s3://payroll/may.txt")) {
            assertThat(ctl("share", reference)).contains("/share/");
            Program.Result refused = cluster.peer(0).ctl("--token", token, "share", reference);
            assertThat(refused.out() + refused.err())
                    .as(reference)
                    .contains("Code: 404")
                    .doesNotContain("/share/");
        }
        assertThat(ctl("share", "ls")).doesNotContain("auditor");
    }

    private static URI presigned(String bucket, String key) throws Exception {
        try (S3Presigner signer = S3Presigner.builder()
                .endpointOverride(endpoint(2))
                .region(Region.US_EAST_1)
                .serviceConfiguration(
                        S3Configuration.builder().pathStyleAccessEnabled(true).build())
                .credentialsProvider(credentials(ada))
                .build()) {
            return signer.presignGetObject(sign -> sign.signatureDuration(Duration.ofMinutes(10))
                            .getObjectRequest(get -> get.bucket(bucket).key(key)))
                    .url()
                    .toURI();
        }
    }

    private static HttpResponse<String> fetch(URI uri) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Runs a script in a new folder, in which {@code data} has some files. */
    private static String runTools(String name, int largestBytes, String script) throws IOException {
        Path data = Files.createDirectories(folder.resolve(name).resolve("data/sub folder"));
        Files.write(data.resolve("large"), bytes(name.hashCode(), largestBytes));
        Files.write(data.resolve("é+1"), bytes(3, 100));
        Files.write(data.resolve("empty"), new byte[0]);
        Map<String, String> environment = new HashMap<>(ada);
        environment.putAll(Map.of("HOME", folder.resolve(name).toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        return Program.script(
                        Duration.ofMinutes(4),
                        environment,
                        folder.resolve(name),
                        "set -e; PATH=$" + TOOLS + ":$PATH; unset AWS_CA_BUNDLE\n" + script)
                .expectSuccess();
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void objectsAndVersionsAreReadAndSharedByTheirNames() throws Exception {
        serveTheGateway();
        keepTheTrash();
        NamedObjectScenarios scenarios = new NamedObjectScenarios(cluster.peer(0), at(0), "album");
        scenarios.readAndShareAnObject(folder);
        scenarios.publishAnObjectAndShareTheSite();
        scenarios.shareAFileOfAVersion(folder);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void theConsoleFindsDownloadsAndRestoresObjectsByTheirKeys() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        keepTheTrash();
        new NamedObjectScenarios(cluster.peer(0), at(0), "holiday")
                .findDownloadAndRestoreInTheConsole(folder.resolve("browser"));
    }

    @Test
    void anObjectFromTheRestApiIsTheSameAsOneFromS3() throws Exception {
        new ConsoleBucketScenarios(cluster.peer(1), at(0), "by-rest").writeThroughTheRestApi();
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void theConsoleCreatesFillsAndPublishesABucketAndManagesItsKeys() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        keepTheTrash();
        serveTheGateway();
        new ConsoleBucketScenarios(cluster.peer(0), at(1), "by-console")
                .manageInTheConsole(folder.resolve("console"), settings -> client(0, variables(settings)));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aBrowserShowsAndPlaysPresignedAndSharedObjectsAndRunsNoPresignedOne() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: media are not tested in a browser");
        serveTheGateway();
        at(0).createBucket(create -> create.bucket("media"));
        BrowserMediaScenarios.Store presigned = (name, type, content) -> {
            at(0).putObject(put -> put.bucket("media").key(name).contentType(type), RequestBody.fromBytes(content));
            return presigned("media", name);
        };
        BrowserMediaScenarios.Store shared = (name, type, content) ->
                URI.create(ctl("share", "s3://media/" + name).strip());
        try (BrowserMediaScenarios scenarios = new BrowserMediaScenarios(folder.resolve("media"))) {
            for (BrowserMediaScenarios.Store store : List.of(presigned, shared)) {
                scenarios.audioAndVideoPlayInATab(store);
                scenarios.aPdfIsShownInATabAndInAFrameOfAnotherSite(store);
            }
            scenarios.markupIsShownWithoutScriptsAndWithoutAnOrigin(presigned);
        }
    }

    @Test
    void signaturesHoldBehindTheNginxBlockOfTheManual() throws Exception {
        try (Nginx nginx =
                        Nginx.startAsInTheManual(folder, 9098, cluster.peer(1).port("s3"));
                S3Client proxied = S3Client.builder()
                        .endpointOverride(URI.create(nginx.url("")))
                        .region(Region.US_EAST_1)
                        .forcePathStyle(true)
                        .credentialsProvider(credentials(ada))
                        .build()) {
            proxied.createBucket(create -> create.bucket("proxied"));
            Map<String, String> metadata = Map.of("under_score", "1", "with.dot", "2", "long", "x".repeat(7000));
            for (String key : List.of("a//b", "/a/./b/../c", "a b+c%2F%41;é?#=&.txt")) {
                byte[] content = bytes(key.hashCode(), 1_200_000);
                proxied.putObject(
                        put -> put.bucket("proxied").key(key).metadata(metadata), RequestBody.fromBytes(content));

                assertThat(get(0, "proxied", key).asByteArray()).as(key).isEqualTo(content);
                ResponseBytes<GetObjectResponse> part = proxied.getObjectAsBytes(
                        get -> get.bucket("proxied").key(key).range("bytes=5-9223372036854775806"));
                assertThat(part.asByteArray()).isEqualTo(Arrays.copyOfRange(content, 5, content.length));
                assertThat(part.response().metadata()).containsAllEntriesOf(metadata);
            }
            assertThat(proxied.listObjectsV2(list -> list.bucket("proxied").prefix("a b+"))
                            .contents())
                    .hasSize(1);
            assertThat(nginx.log()).doesNotContain("temporary file");
        }
    }

    private static void serveTheGateway() {
        cluster.peer(0)
                .reconfigure(json -> json.withObject("/api/gateway")
                        .put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort())));
    }

    private static void keepTheTrash() {
        cluster.peers().forEach(peer -> ChangedSettings.apply(peer, "maintenance.trash.retention", "1h"));
    }

    @Test
    @EnabledIfEnvironmentVariable(named = TOOLS, matches = ".+")
    void theAwsCliAndRcloneMakeARoundTrip() throws IOException {
        at(0).createBucket(create -> create.bucket("tools"));
        String script = """
                aws s3 sync --quiet data s3://tools/aws
                aws s3 sync --quiet s3://tools/aws back
                diff -r data back
                export RCLONE_S3_PROVIDER=Other RCLONE_S3_ENV_AUTH=true RCLONE_S3_ENDPOINT=%s
                rclone copy data :s3:tools/rclone
                rclone check --download --combined - data :s3:tools/rclone
                """.formatted(endpoint(1));
        assertThat(runTools("tools", 9 << 20, script)).contains("= sub folder/large");
    }

    @Test
    @EnabledIfEnvironmentVariable(named = TOOLS, matches = ".+")
    void theAwsCliCopiesAndMovesSmallAndLargeObjectsInsideTheStore() throws IOException {
        at(0).createBucket(create -> create.bucket("renamed"));
        String script = """
                aws s3 cp --only-show-errors --recursive data s3://renamed/first
                aws s3 cp --only-show-errors --recursive s3://renamed/first s3://renamed/second
                aws s3 mv --only-show-errors --recursive s3://renamed/second s3://renamed/third
                aws s3 cp --only-show-errors --recursive s3://renamed/third back
                diff -r data back
                """;

        runTools("renamed", 9 << 20, script);

        assertThat(keys("renamed")).hasSize(6).noneMatch(key -> key.startsWith("second/"));
    }

    @Test
    @EnabledIfEnvironmentVariable(named = TOOLS, matches = ".+")
    void s5cmdMovesAKeyWithASpaceAndNotItsNeighbourWithAPlus() throws IOException {
        at(0).createBucket(create -> create.bucket("spaces"));
        at(0).putObject(put -> put.bucket("spaces").key("a b"), RequestBody.fromString("space"));
        at(0).putObject(put -> put.bucket("spaces").key("a+b"), RequestBody.fromString("plus"));
        String script = """
                export S3_ENDPOINT_URL=$AWS_ENDPOINT_URL
                s5cmd mv 's3://spaces/a b' s3://spaces/moved
                s5cmd cp 's3://spaces/a+b' s3://spaces/copied
                """;

        runTools("spaces", 0, script);

        assertThat(get(1, "spaces", "moved").asUtf8String()).isEqualTo("space");
        assertThat(get(1, "spaces", "copied").asUtf8String()).isEqualTo("plus");
        assertThat(keys("spaces")).containsExactly("a+b", "copied", "moved");
    }

    @Test
    void theJavaTransferManagerDownloadsByPartsAndReadsAnOpenRange() throws Exception {
        try (var scenarios = new TransferManagerScenarios(endpoint(1), keyOfAda(), folder.resolve("transfers"))) {
            scenarios.readFromAnOffsetToTheEnd();
            scenarios.uploadAndDownload("small", bytes(4, 1000));
            scenarios.uploadAndDownload("large", bytes(5, TransferManagerScenarios.MULTIPART_BYTES));
            scenarios.assertPartCount("large", 4);
        }
    }

    @Test
    void aFormOfAnotherSiteUploadsInABrowserOnlyWhatItsPolicyAllows() throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: forms are not tested in a browser");
        at(0).createBucket(create -> create.bucket("forms"));
        byte[] content = bytes(6, UploadFormSite.MAX_BYTES);
        Path photo = Files.write(folder.resolve("my photo.png"), content);
        Path tooLarge = Files.write(folder.resolve("large.png"), bytes(7, UploadFormSite.MAX_BYTES + 1));
        try (UploadFormSite site = new UploadFormSite(endpoint(1), "forms", keyOfAda());
                Browser browser = new Browser(folder.resolve("form-browser"))) {
            site.upload(browser, "inbox/${filename}", photo);
            browser.awaitText("h1", "Thank you");
            assertThat(browser.driver().getCurrentUrl()).contains("bucket=forms", "key=inbox", "etag=");

            site.upload(browser, "elsewhere", photo);
            awaitErrorPage(browser, "AccessDenied");
            site.upload(browser, "inbox/${filename}", tooLarge);
            awaitErrorPage(browser, "EntityTooLarge");
        }

        assertThat(keys("forms")).containsExactly("inbox/my photo.png");
        ResponseBytes<GetObjectResponse> stored = get(2, "forms", "inbox/my photo.png");
        assertThat(stored.asByteArray()).isEqualTo(content);
        assertThat(stored.response().contentType()).isEqualTo("image/png");
    }

    private static void awaitErrorPage(Browser browser, String code) {
        browser.await("the error " + code, () -> {
            String page =
                    browser.run("return document.documentElement.textContent").toString();
            return page.contains(code) ? "" : page;
        });
    }

    private static BucketPeers.Key keyOfAda() {
        return new BucketPeers.Key(ada.get("AWS_ACCESS_KEY_ID"), ada.get("AWS_SECRET_ACCESS_KEY"));
    }

    private static List<String> keys(String bucket) {
        return at(2).listObjectsV2(list -> list.bucket(bucket)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @EnabledIfEnvironmentVariable(named = TOOLS, matches = ".+")
    void aResticBackupDuringWhichAPeerIsKilledIsRestoredAfterAGc() throws IOException {
        String script = """
                export RESTIC_REPOSITORY=s3:$AWS_ENDPOINT_URL/backup RESTIC_PACK_SIZE=4
                restic() { command restic --insecure-no-password --no-cache --quiet "$@"; }
                restic init
                large='data/sub folder/large'
                { head -c 12M "$large"; kill -KILL %d; tail -c +$((12 * 1024 * 1024 + 1)) "$large"; } | restic backup --stdin
                CLUSTER_TOKEN=%s %s --host /ip4/127.0.0.1/tcp/%d ipfs gc || true
                restic check --read-data
                restic dump latest stdin | cmp - "$large" && echo restored
                """.formatted(
                        cluster.peer(2).pid(),
                        SharedClusters.ADMIN_TOKEN,
                        Program.named("ipfs-cluster-ctl"),
                        cluster.peer(0).apiPort());
        assertThat(runTools("restic", 20 << 20, script)).contains("restored");
        assertThat(cluster.peer(2).isRunning()).isFalse();
    }
}
