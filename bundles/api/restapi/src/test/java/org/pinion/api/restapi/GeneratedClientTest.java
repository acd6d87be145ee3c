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
package org.pinion.api.restapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.events.MemoryEventLog;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.FollowerTemplates;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.internal.History;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.StateExports;
import org.pinion.spi.records.StateSnapshot;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.UnderReplicatedPins;
import org.pinion.toolkit.internal.UploadLookups;

/** A client that openapi-python-client generates from the OpenAPI document calls every operation. */
@Tag("slow")
class GeneratedClientTest {
    private static final long LIMIT_SECONDS = 180;

    @TempDir
    Path folder;

    @Test
    void callsEveryOperation() throws Exception {
        String python = System.getenv().getOrDefault("OPENAPI_PYTHON", "");
        assumeTrue(
                !python.isEmpty() && Files.isExecutable(Path.of(python)),
                "set OPENAPI_PYTHON to a Python that has openapi-python-client");
        try (RunningApi api = new RunningApi(folder, Map.of(), "{\"me\":\"secret\"}")) {
            provideOptionalServices(api);
            // A stopped log ends the stream after its last event, so that the generated call returns.
            api.events.peerConnected(MemoryCluster.OTHER);
            api.services.put(EventLog.class, endingAfterReplay(api.log));
            String response = api.raw("GET /openapi.json HTTP/1.0\r\nAuthorization: Basic bWU6c2VjcmV0\r\n\r\n");
            Files.writeString(folder.resolve("openapi.json"), response.substring(response.indexOf("\r\n\r\n") + 4));
            Files.writeString(folder.resolve("config.json"), "{\"post_hooks\": []}");
            try (InputStream script = GeneratedClientTest.class.getResourceAsStream("call_every_operation.py")) {
                Files.copy(script, folder.resolve("calls.py"));
            }

            String generate = "-m openapi_python_client generate --path openapi.json --config config.json --meta none"
                    + " --output-path pinion --fail-on-warning";
            run(python, generate.split(" ", -1));
            String output = run(
                    python,
                    "calls.py",
                    "http://127.0.0.1:" + api.port(),
                    MemoryCluster.cid("one").toString(),
                    MemoryCluster.cid("two").toString(),
                    MemoryCluster.OTHER.toString());

            assertThat(output).contains("called " + api.endpoints.endpoints().size() + " operations");
            assertThat(api.cluster.addedEntries()).containsExactly("FILE a.txt one", "FILE b.txt two");
        }
    }

    private static void provideOptionalServices(RunningApi api) {
        QuorumState quorum = new QuorumState(3, MemoryCluster.SELF, List.of());
        HistoryReport report = new HistoryReport(7, 8, 9, List.of());
        FollowerTemplate template = new FollowerTemplate("{}", List.of());
        api.services.put(Quorum.class, () -> CompletableFuture.completedFuture(quorum));
        api.services.put(History.class, (dryRun, force) -> CompletableFuture.completedFuture(report));
        api.services.put(FollowerTemplates.class, () -> CompletableFuture.completedFuture(template));
        api.services.put(PeerRemoval.class, new PeerRemoval() {
            @Override
            public Cursor<Progress> start(PeerId peer, boolean force, boolean keepSecrets) {
                return Cursor.of(List.of(new Progress(1, 0, 0, true)));
            }

            @Override
            public String recover(boolean isConfirmed) {
                return "recovered";
            }
        });
        api.services.put(ClusterConfig.class, GeneratedClientTest::settings);
        api.services.put(
                UploadLookups.class,
                (caller, lookup) -> new FoundBlocks(List.of(new FoundBlocks.Result(true, lookup.blocks())), List.of()));
        api.services.put(PinState.class, stub(PinState.class, Map.of("list", after -> api.cluster.list(null))));
        api.services.put(StateExports.class, new StateExports() {
            @Override
            public StateSnapshot snapshot(Supplier<Cursor<Pin>> pins) {
                return new StateSnapshot(pins.get(), Cursor.empty());
            }

            @Override
            public boolean hasUnsealedSecrets() {
                return false;
            }
        });
        api.services.put(PeerNames.class, new NoMembers());
        api.services.put(ObjectNames.class, new OneObject());
        api.services.put(UnderReplicatedPins.class, new UnderReplicatedPins() {
            @Override
            public Cursor<Pin> list(Cid after) {
                return Cursor.of(List.of());
            }

            @Override
            public Cursor<Pin> among(Supplier<Cursor<Pin>> pins) {
                return list(null);
            }
        });
        api.services.put(ClusterHealth.class, new ClusterHealth() {
            @Override
            public List<ClusterProblem> problems() {
                return List.of();
            }

            @Override
            public List<ClusterProblem> past() {
                return List.of();
            }
        });
    }

    private static ClusterSettings settings() {
        Duration second = Duration.ofSeconds(1);
        return new ClusterSettings(
                "test",
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, second),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(second, second, 1, 2, 6, false),
                second,
                second,
                second,
                -1,
                -1,
                second,
                second,
                second,
                ClusterSettings.PinOnly.ALL,
                true,
                false,
                List.of(),
                "peerstore",
                List.of());
    }

    private static final class OneObject implements ObjectNames {
        private final Entry object = new Entry("photos", "a.txt", MemoryCluster.cid("two"), 3, Instant.EPOCH);

        @Override
        public boolean hasBucket(Caller caller, String bucket) {
            return bucket.equals(object.bucket());
        }

        @Override
        public Optional<Entry> find(Caller caller, String bucket, String key) {
            return Optional.of(object).filter(found -> found.name().equals(bucket + "/" + key));
        }

        @Override
        public Optional<Cursor<Entry>> list(Caller caller, String bucket, String prefix, String after) {
            return Optional.of(startingWith(caller, bucket + "/" + prefix));
        }

        @Override
        public Cursor<Entry> startingWith(Caller caller, String text) {
            return Cursor.of(List.of(object)).filter(found -> found.name().startsWith(text));
        }

        @Override
        public Cursor<Entry> withCid(Caller caller, Cid cid) {
            return Cursor.of(List.of(object)).filter(found -> cid.equals(found.cid()));
        }
    }

    private static final class NoMembers implements PeerNames {
        @Override
        public List<PeerId> members() {
            return List.of();
        }

        @Override
        public List<Member> live() {
            return List.of();
        }

        @Override
        public boolean isAlive(PeerId peer) {
            return false;
        }

        @Override
        public String name(PeerId peer) {
            return peer.toString();
        }

        @Override
        public PeerId resolve(String idOrName) {
            return PeerId.parse(idOrName);
        }
    }

    private static EventLog endingAfterReplay(MemoryEventLog log) {
        return new EventLog() {
            @Override
            public void publish(Event event) {
                log.publish(event);
            }

            @Override
            public EventReader open(String afterId, Runnable onAvailable) {
                EventReader reader = log.open(afterId, onAvailable);
                log.close();
                return reader;
            }
        };
    }

    private String run(String python, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(python));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isZero();
        return text;
    }
}
