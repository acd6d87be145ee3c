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
package org.pinion.spi.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.FreeSpace.Room;
import org.pinion.spi.datastore.internal.FullDisk;
import org.pinion.spi.health.Problem;
import org.pinion.spi.rpc.RpcException;

class FreeSpaceTest {
    private static final long MIB = 1 << 20;
    private static final Path FOLDER = Path.of("/peer/data");

    private final AtomicLong free = new AtomicLong(1000 * MIB);
    private final AtomicInteger looks = new AtomicInteger();
    private final FreeSpace space = new FreeSpace(FOLDER, () -> {
        looks.incrementAndGet();
        return new Room(free.get(), 10_000 * MIB);
    });

    @Test
    void theDiskIsLookedAtOncePerMebibyte() {
        for (int i = 0; i < 1000; i++) {
            space.check(10_000);
        }
        assertThat(looks.get()).isBetween(9, 12);
    }

    @Test
    void anAlmostFullDiskRefusesUntilThereIsRoom() {
        free.set(64 * MIB);
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> space.check(100))
                    .isInstanceOfSatisfying(
                            ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE))
                    .hasMessageContaining("disk full: " + 64 * MIB + " bytes are free for /peer/data");
        }
        free.set(100 * MIB);
        space.check(100);
    }

    @Test
    void aDiskThatCannotBeLookedAtIsAProblemOfItsOwn() {
        FullDisk disk = new FullDisk(
                new FreeSpace(FOLDER, () -> {
                    throw new IOException("the folder is gone");
                }),
                Instant::now);

        assertThat(disk.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("disk-unreadable");
            assertThat(problem.text()).contains(FOLDER.toString(), "the folder is gone");
        });
    }

    @Test
    void theReserveIsForRecordsThenForWhatMakesRoomThenForRemovalsAndAtLastForTheStore() {
        free.set(63 * MIB);
        assertRefused(row(Purpose.CONTENT));
        space.check(row(Purpose.RECORDS));
        free.set(31 * MIB);
        assertRefused(row(Purpose.RECORDS));
        space.check(row(Purpose.MAKING_ROOM));
        free.set(15 * MIB);
        assertRefused(row(Purpose.MAKING_ROOM));
        space.check(new WriteBatch().delete(Space.META, new byte[] {1}));
        free.set(7 * MIB);
        assertRefused(new WriteBatch().delete(Space.META, new byte[] {1}));

        free.set(100 * MIB);
        space.check(row(Purpose.CONTENT));
    }

    private static WriteBatch row(Purpose purpose) {
        return new WriteBatch(purpose).put(Space.META, new byte[] {2}, new byte[] {3});
    }

    private void assertRefused(WriteBatch batch) {
        assertThatThrownBy(() -> space.check(batch))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE));
    }

    @Test
    void whatIsLeftForTheStoreItselfIsSaidWithTheWayOut() {
        free.set(15 * MIB);

        assertThatThrownBy(() -> space.check(row(Purpose.MAKING_ROOM)))
                .hasMessageContaining("for the store itself")
                .hasMessageContaining("remove other files");
    }

    @Test
    void whatAnotherPeerHasNoRoomForIsToldApartByItsText() {
        free.set(0);
        assertThatThrownBy(() -> space.check(1)).satisfies(full -> {
            RpcException came = new RpcException(RpcException.Kind.METHOD, full.getMessage());
            assertThat(came.code()).isEqualTo(ErrorCode.STORAGE);
        });
    }

    @Test
    void whatIsAvailableIsWithoutTheReserveAndNeverNegative() {
        assertThat(space.available()).isEqualTo((1000 - 64) * MIB);
        free.set(-5);
        assertThat(space.available()).isZero();
    }

    @Test
    void aFullDiskIsAProblemFromTheFirstLookUntilThereIsClearlyRoom() {
        List<Instant> now = new ArrayList<>(List.of(Instant.ofEpochSecond(1), Instant.ofEpochSecond(2)));
        FullDisk disk = new FullDisk(space, () -> now.remove(0));
        assertThat(disk.problems()).isEmpty();

        free.set(60 * MIB);
        assertThat(disk.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("disk-full");
            assertThat(problem.text()).contains(FOLDER.toString(), "" + 60 * MIB, "ipfs gc");
        });
        free.set(70 * MIB);
        assertThat(disk.problems()).extracting(Problem::since).containsExactly(Instant.ofEpochSecond(1));
        free.set(90 * MIB);
        assertThat(disk.problems()).isEmpty();
        free.set(0);
        assertThat(disk.problems()).extracting(Problem::since).containsExactly(Instant.ofEpochSecond(2));
    }

    @Test
    void aSmallDiskKeepsAnEighthBack() {
        FreeSpace small = new FreeSpace(FOLDER, () -> new Room(10 * MIB, 40 * MIB));

        small.check(MIB);
        assertThatThrownBy(() -> small.check(6 * MIB)).isInstanceOf(ClusterException.class);
    }

    @Test
    void aDiskThatCannotBeLookedAtIsReported() {
        FreeSpace gone = new FreeSpace(FOLDER, () -> {
            throw new IOException("stale handle");
        });

        assertThatThrownBy(() -> gone.check(1))
                .hasMessageContaining("/peer/data")
                .hasMessageContaining("stale");
    }
}
