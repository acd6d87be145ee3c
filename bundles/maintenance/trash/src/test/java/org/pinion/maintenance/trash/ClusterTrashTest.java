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
package org.pinion.maintenance.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.pinion.common.migration.Migrations;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.toolkit.query.Queries;

/** How the trash of several peers becomes one list, and where a restored pin goes. */
class ClusterTrashTest implements PeerQueries, PeerNames {
    private static final PeerId DEAD = peer(3);
    private static final PeerId WITHOUT_TRASH = peer(4);
    private static final TrashFilter ALL = new TrashFilter(Long.MIN_VALUE, Long.MAX_VALUE, "", false);

    private final TrashPeer first = new TrashPeer();
    private final TrashPeer second = new TrashPeer();

    private ClusterTrash cluster() {
        return new ClusterTrash(first.world.executors.clock(), queries(), this, first.codec);
    }

    private static void trash(TrashPeer peer, Pin pin) {
        peer.pin(pin);
        peer.unpin(pin);
    }

    private void advance(Duration time) {
        first.world.executors.advance(time);
        second.world.executors.advance(time);
    }

    @Test
    void pagesCoverEveryPinOfEveryPeerOnce() {
        int count = 2 * ClusterTrash.PAGE + 10;
        IntStream.range(0, count).forEach(number -> trash(number % 5 == 0 ? first : second, everywhere(number)));
        ClusterTrash cluster = cluster();
        List<TrashedPin> all = new ArrayList<>();
        ClusterTrash.Page page = cluster.page(ALL, null);
        all.addAll(page.pins());
        while (page.more()) {
            page = cluster.page(ALL, page.last());
            all.addAll(page.pins());
        }
        assertThat(all.stream().map(found -> TrackerFakes.number(found.pin().cid())))
                .containsExactlyElementsOf(IntStream.range(0, count).boxed().toList());
        assertThat(cluster.silentPeers()).containsExactly(name(DEAD));
    }

    /** The CRDT notifies listeners of a merged unpin only after the next fsync. */
    @Test
    void aHolderReportsItsCopyBeforeItIsNotifiedOfTheUnpin() {
        Pin pin = everywhere(1);
        second.pin(pin);
        second.write(batch -> second.state.remove(batch, pin.cid()));

        assertThat(cluster().lookup(List.of(pin.cid())).values())
                .singleElement()
                .satisfies(found -> assertThat(found.holders()).hasSize(1));
    }

    @Test
    void neitherAWrongClockNorALatePeerMakesAnOldUnpinRecent() {
        second.world.executors.setClock(Duration.ofDays(-2));
        trash(first, everywhere(1));
        advance(Duration.ofMinutes(30));
        trash(second, everywhere(1));
        trash(second, everywhere(2));
        advance(Duration.ofMinutes(1));

        long since =
                first.world.executors.clock().millis() - Duration.ofMinutes(5).toMillis();
        assertThat(cluster()
                        .page(new TrashFilter(since, Long.MAX_VALUE, "", false), null)
                        .pins())
                .extracting(found -> found.pin().cid())
                .containsExactly(cid(2));
        ClusterTrash.Page latest = cluster().latest(ALL, 1);
        assertThat(latest.pins()).extracting(found -> found.pin().cid()).containsExactly(cid(2));
        assertThat(latest.more()).isTrue();
    }

    private static Pin named(int number, String name) {
        Pin pin = everywhere(number);
        return pin.withOptions(pin.options().toBuilder().name(name).build());
    }

    @Test
    void neitherAStartNorAPageReadsTheWholeTrash() {
        IntStream.range(0, 700).forEach(number -> trash(first, named(number, "pin " + number)));
        first.trash.close();
        first.rowsScanned = 0;
        first.startTrash(TrashPeer.RETENTION);

        assertThat(first.figure("pinion_trash_pins")).isEqualTo(700);
        assertThat(cluster().latest(ALL, 2).pins())
                .extracting(found -> found.pin().cid())
                .containsExactly(cid(699), cid(698));
        assertThat(cluster().latest(ALL.withName("pin 3", true), 2).pins()).hasSize(1);
        assertThat(first.rowsScanned).isLessThan(20);
    }

    @Test
    void theIndexAgreesWithTheEntriesAfterRestartsAndMigrations() {
        Random random = new Random(1);
        byte[] clock = "trash/clock".getBytes(StandardCharsets.US_ASCII);
        trash(first, everywhere(0));
        for (int change = 0; change < 100; change++) {
            Pin pin = named(random.nextInt(20), "name " + random.nextInt(3));
            switch (random.nextInt(8)) {
                case 0 -> first.pin(pin);
                case 1 -> advance(Duration.ofMinutes(20));
                case 2 -> {
                    first.trash.close();
                    if (random.nextBoolean()) {
                        byte[] uptime = Arrays.copyOf(first.world.store.get(Space.META, clock), Long.BYTES);
                        first.write(batch -> batch.put(Space.META, clock, uptime)
                                .deleteAll(Space.META, "trash/n/")
                                .deleteAll(Space.META, "store/format"));
                        Migrations.run(first.world.store, "memory", line -> {});
                    }
                    first.startTrash(TrashPeer.RETENTION);
                }
                default -> trash(first, pin);
            }
            for (TrashFilter filter : List.of(ALL, ALL.withName("name 1", true))) {
                assertThat(cluster().latest(filter, 100).pins())
                        .containsExactlyInAnyOrderElementsOf(
                                cluster().page(filter, null).pins());
            }
            assertThat(first.figure("pinion_trash_pins"))
                    .isEqualTo(cluster().page(ALL, null).pins().size());
        }
    }

    @Test
    void onlyANodeThatHasThePinCountsAsHolder() {
        trash(first, everywhere(1));
        trash(second, everywhere(1));
        first.world.ipfs.held.clear();
        assertThat(cluster().lookup(List.of(cid(1))).get(cid(1)).holders()).containsExactly(OTHER);
    }

    @Test
    void aRestoredPinPrefersItsHoldersAndLosesAPastExpiry() {
        Instant now = Instant.parse("2026-06-01T00:00:00Z");
        Pin pin = on(1, peer(9), DEAD, SELF)
                .withOptions(PinOptions.builder()
                        .replication(2, 3)
                        .expireAt(now.minusSeconds(1))
                        .build());
        TrashedPin trashed = new TrashedPin(pin, 0, 0, -1, List.of(OTHER, SELF));
        assertThat(trashed.restored(members(), now).allocations()).containsExactly(SELF, OTHER, DEAD);
        assertThat(trashed.restored(members(), now).options().expireAt()).isNull();
        assertThat(trashed.restored(members(), now.minusSeconds(2)).options()).isEqualTo(pin.options());
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration timeout) {
        if (peer.equals(DEAD) || peer.equals(WITHOUT_TRASH)) {
            return CompletableFuture.failedFuture(new ClusterException(
                    peer.equals(DEAD) ? ErrorCode.UNAVAILABLE : ErrorCode.NOT_SUPPORTED, "failed"));
        }
        BundleContext context = (peer.equals(SELF) ? first : second).world.services.context();
        try {
            for (ServiceReference<?> reference : context.getServiceReferences(QueryHandler.class.getName(), null)) {
                if (context.getService(reference) instanceof QueryHandler handler
                        && handler.name().equals(name)) {
                    return CompletableFuture.completedFuture(
                            handler.answer(SELF, new HashMap<>(request)).next());
                }
            }
            throw new IllegalArgumentException(name);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
        throw new UnsupportedOperationException("the trash opens no streams");
    }

    @Override
    public List<PeerId> members() {
        return List.of(SELF, OTHER, DEAD, WITHOUT_TRASH);
    }

    @Override
    public List<Member> live() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isAlive(PeerId peer) {
        return !peer.equals(DEAD);
    }

    @Override
    public String name(PeerId peer) {
        return peer.toString();
    }

    @Override
    public PeerId resolve(String idOrName) {
        return PeerId.parse(idOrName);
    }

    private Queries queries() {
        TestServices services = new TestServices();
        services.put(PeerQueries.class, this);
        return new Queries(new Parts(services.context()));
    }
}
