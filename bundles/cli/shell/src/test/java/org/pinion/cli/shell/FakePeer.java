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
package org.pinion.cli.shell;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.pinion.api.restapi.PeerEndpoints;
import org.pinion.cli.shell.transport.InProcessTransport;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.client.catalogue.CommandRun.Surroundings;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.records.StateExports;
import org.pinion.spi.records.StateSnapshot;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.ClusterPrivacy;

/** A peer in memory, behind the real commands, client and endpoints. */
final class FakePeer implements AutoCloseable {
    static final PeerId PEER = PeerId.parse("12D3KooWGuqejmiB77fdqcF6L6PHUT93tZzCXSQ1b4HdRBUQuM8F");
    static final Instant NOW = Instant.parse("2026-11-22T14:30:58Z");
    private static final ClusterRecord NOTE = new ClusterRecord("notes", "a", new byte[] {1});

    final Executors executors = Executors.onClassPath();
    final TestServices services = new TestServices();
    final PeerEndpoints endpoints = new PeerEndpoints(services.context(), executors);
    private final Parts parts = new Parts(services.context());
    private final Workers workers = executors.workers("test.shell", 8, 8);
    final TreeMap<Cid, Pin> pins = new TreeMap<>();
    final List<String> calls = new CopyOnWriteArrayList<>();
    final AtomicInteger openCursors = new AtomicInteger();
    final AtomicInteger readRows = new AtomicInteger();
    volatile TrackerStatus status = TrackerStatus.PINNED;
    Instant now = NOW;

    @Nullable
    InputStream piped;

    FakePeer() {
        put(Pinset.class, (name, arguments) -> switch (name) {
            case "pin", "pinPath" -> pin(arguments);
            case "unpin" -> CompletableFuture.completedFuture(pins.remove((Cid) arguments[0]));
            case "get" -> Optional.ofNullable(pins.get((Cid) arguments[0]));
            case "list" -> list((Cid) arguments[0]);
            default -> throw new IllegalStateException(name);
        });
        put(PinState.class, (name, arguments) -> list(null));
        put(StateExports.class, (name, arguments) -> switch (name) {
            case "snapshot" ->
                new StateSnapshot(list(null), SavedRecord.all(Cursor.of(List.of(NOTE)), Optional.empty()));
            case "hasUnsealedSecrets" -> false;
            default -> throw new IllegalStateException(name);
        });
        put(ClusterPrivacy.class, (name, arguments) -> Privacy.PUBLIC);
        put(PinStorage.class, (name, arguments) -> new StorageWatch() {
            @Override
            public CompletionStage<StorageStatus> next(Duration maxWait) {
                return CompletableFuture.completedFuture(
                        status == TrackerStatus.PINNED
                                ? new StorageStatus(1, 1, List.of(), List.of())
                                : new StorageStatus(
                                        0,
                                        1,
                                        List.of(new StorageStatus.MissingCopy(
                                                info((Cid) arguments[0]).peers().firstKey(),
                                                "one",
                                                status.name(),
                                                true)),
                                        List.of()));
            }

            @Override
            public void close() {}
        });
        put(PinStatuses.class, (name, arguments) -> switch (name) {
            case "status", "recover" -> CompletableFuture.completedFuture(info((Cid) arguments[0]));
            case "statusAll" ->
                list(null).map(pin -> info(pin.cid())).filter(info -> ((StatusFilter) arguments[0]).matches(status));
            case "recoverAll" -> Cursor.empty();
            default -> throw new IllegalStateException(name);
        });
    }

    interface Answers {
        Object answer(String method, Object... arguments);
    }

    <T> void put(Class<T> type, Answers answers) {
        services.put(
                type,
                type.cast(Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                            Object[] given = arguments == null ? new Object[0] : arguments;
                            calls.add(method.getName() + Arrays.toString(given));
                            return answers.answer(method.getName(), given);
                        })));
    }

    void remove(Class<?> type) {
        services.remove(type);
    }

    Pin hold(String cid, String name) {
        Pin pin = Pin.of(
                        Cid.parse(cid),
                        PinOptions.builder().name(name).replication(-1, -1).build())
                .withTimestamp(NOW);
        pins.put(pin.cid(), pin);
        return pin;
    }

    private CompletableFuture<Pin> pin(Object... arguments) {
        Pin pin = arguments[0] instanceof Pin whole
                ? whole
                : Pin.of(Cid.parse(((String) arguments[0]).split("/")[2]), (PinOptions) arguments[1]);
        pins.put(pin.cid(), pin);
        return CompletableFuture.completedFuture(pin);
    }

    Cursor<Pin> list(@Nullable Cid after) {
        openCursors.incrementAndGet();
        var rows = (after == null ? pins : pins.tailMap(after, false)).values().iterator();
        return new Cursor<>() {
            private boolean closed;

            @Override
            public @Nullable Pin next() {
                readRows.incrementAndGet();
                return rows.hasNext() ? rows.next() : null;
            }

            @Override
            public void close() {
                openCursors.addAndGet(closed ? 0 : -1);
                closed = true;
            }
        };
    }

    private GlobalPinInfo info(Cid cid) {
        TreeMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        peers.put(PEER, new PeerPinStatus("peer0", null, List.of(), status, NOW, "", 0, false));
        Pin pin = pins.get(cid);
        return new GlobalPinInfo(
                cid, pin == null ? "" : pin.options().name(), List.of(), List.of(), NOW, new TreeMap<>(), peers);
    }

    /** What a command line prints. */
    String run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run(new Screen(new PrintStream(out, false, StandardCharsets.UTF_8), null), words);
        return out.toString(StandardCharsets.UTF_8);
    }

    void run(Screen screen, String... words) {
        Surroundings around = new Surroundings(piped, false, "", Map.of(), System.err, false);
        command(words[0]).run(ShellUser.LOCAL, List.of(words).subList(1, words.length), screen, around);
    }

    ClusterCommand command(String name) {
        return commands().stream()
                .filter(command -> command.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    List<ClusterCommand> commands() {
        return CommandTable.builtIn(context());
    }

    CommandContext context() {
        return new CommandContext(
                Lookup::new,
                () -> new InProcessTransport(parts.of(EndpointRegistry.class), parts.of(AuditLog.class), workers),
                () -> now);
    }

    @Override
    public void close() {
        endpoints.close();
        parts.close();
        workers.close();
    }

    List<String> complete(String line) {
        String[] words = line.split(" ", -1);
        String last = words[words.length - 1];
        return command(words[0].substring("cluster:".length())).candidates(words, words.length - 1, last.length());
    }

    private final class Lookup implements Services {
        @Override
        public <T> @Nullable T find(Class<T> type) {
            return parts.of(type).now();
        }

        @Override
        public void close() {}
    }
}
