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
package org.pinion.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.Reservations;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.observations.Figure;

/** A budget of 128 MiB: uploads have 8 of their own, and all uses 76 in common. */
class FairMemoryBudgetTest {
    private static final long MIB = 1 << 20;
    private static final Duration LONG = Duration.ofMinutes(5);

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timers = new ScheduledThreadPoolExecutor(1);

    private final FairMemoryBudget budget = new FairMemoryBudget(128 * MIB, timers);

    private CompletableFuture<Reservation> reserve(MemoryUse use, String owner, long mebibytes) {
        return budget.reserve(use, owner, mebibytes * MIB, LONG);
    }

    /** Reserves until one has to wait, which is then cancelled. */
    private List<Reservation> fill(MemoryUse use, IntFunction<String> owner, long bytes) {
        List<Reservation> held = new ArrayList<>();
        while (true) {
            CompletableFuture<Reservation> next = budget.reserve(use, owner.apply(held.size()), bytes, LONG);
            if (next.cancel(false)) {
                return held;
            }
            held.add(next.join());
        }
    }

    private double total(String name) {
        return budget.figures().stream()
                .filter(figure -> figure.name().equals(name))
                .mapToDouble(Figure::value)
                .sum();
    }

    @Test
    void oneOwnerLeavesAQuarterToTheOthers() {
        assertThat(fill(MemoryUse.UPLOAD, any -> "ada", MIB * 3)).hasSize(21);
        assertThat(fill(MemoryUse.UPLOAD, number -> "user " + number, MIB * 3)).hasSize(7);
    }

    @Test
    void freedMemoryGoesToTheOwnerThatHoldsTheLeastAndThenInOrder() {
        Reservation ada = reserve(MemoryUse.UPLOAD, "ada", 6).join();
        List<Reservation> others = fill(MemoryUse.UPLOAD, number -> "user " + number, 6 * MIB);
        CompletableFuture<Reservation> second = reserve(MemoryUse.UPLOAD, "ada", 6);
        CompletableFuture<Reservation> third = reserve(MemoryUse.UPLOAD, "ada", 6);
        CompletableFuture<Reservation> bob = reserve(MemoryUse.UPLOAD, "bob", 6);

        others.get(0).close();
        assertThat(List.of(second.isDone(), third.isDone(), bob.isDone())).containsExactly(false, false, true);
        assertThat(ada.isContended()).isTrue();

        others.get(1).close();
        assertThat(List.of(second.isDone(), third.isDone())).containsExactly(true, false);
        assertThat(total("pinion_memory_waiting")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"KEPT_BLOCK", "PREFETCH"})
    void everyUseProceedsWhileAllOthersAreFull(MemoryUse last) {
        Stream.of(MemoryUse.values())
                .filter(use -> use != last && use != MemoryUse.FOLDER && use.compareTo(MemoryUse.UPLOAD) <= 0)
                .forEach(use -> fill(use, number -> "user " + number, MIB));

        assertThat(reserve(last, "ada", 200)).isCompleted();
        assertThat(budget.tryReserve(MemoryUse.PREFETCH, "", 1)).isEmpty();
    }

    @Test
    void pushesGetFreedMemoryBeforeUploadsThatWaitForThem() {
        List<Reservation> uploads = fill(MemoryUse.UPLOAD, number -> "user " + number, 6 * MIB);
        assertThat(fill(MemoryUse.PUSH, number -> "node " + number, 3 * MIB)).hasSize(4);
        CompletableFuture<Reservation> upload = reserve(MemoryUse.UPLOAD, "ada", 6);
        CompletableFuture<Reservation> push = reserve(MemoryUse.PUSH, "node", 8);

        uploads.get(0).close();
        assertThat(upload).as("it would starve the push").isNotDone();
        uploads.get(1).close();

        assertThat(push).isCompleted();
    }

    @Test
    void ofFoldersThatAllWaitToGrowTheLargestProceeds() {
        reserve(MemoryUse.FOLDER, "large", 40).join();
        reserve(MemoryUse.FOLDER, "small", 36).join();

        assertThat(reserve(MemoryUse.FOLDER, "small", 1)).isNotDone();
        assertThat(reserve(MemoryUse.FOLDER, "large", 1)).isCompleted();
    }

    @Test
    void threadsAndTheMessagesOfOneNodeAreBounded() {
        assertThat(fill(MemoryUse.UPLOAD, any -> "ada", 1)).hasSize(48);
        assertThat(fill(MemoryUse.UPLOAD, number -> "user " + number, 1)).hasSize(16);
        assertThat(fill(MemoryUse.BITSWAP_RECEIVE, any -> "node", 4 * MIB)).hasSize(3);
    }

    @Test
    void aWaitEndsAfterItsTimeoutOrAtOnceIfTooManyWait() {
        Reservation all = reserve(MemoryUse.UPLOAD, "ada", 84).join();
        assertThat(all.isContended()).isFalse();

        assertThatThrownBy(budget.reserve(MemoryUse.UPLOAD, "bob", MIB, Duration.ofMillis(1))::join)
                .hasMessageContainingAll("128 MiB", "this upload", "has waited", "try again later");
        assertThat(Stream.generate(() -> reserve(MemoryUse.UPLOAD, "bob", 1))
                        .limit(512)
                        .toList())
                .noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(reserve(MemoryUse.UPLOAD, "bob", 1)::join).hasMessageContaining("512 others wait");
        assertThat(total("pinion_memory_refused")).isEqualTo(2);
    }

    @Test
    void shrinkingFreesMemoryAndClosingTwiceDoesNot() {
        Reservation all = reserve(MemoryUse.UPLOAD, "ada", 84).join();
        CompletableFuture<Reservation> next = reserve(MemoryUse.UPLOAD, "bob", 6);

        all.resize(MIB);
        assertThat(next).isCompleted();
        all.close();
        all.close();
        all.resize(MIB);

        assertThat(total("pinion_memory_reserved_bytes")).isEqualTo(6 * MIB);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void anySequenceStaysWithinTheBudgetAndServesEveryRequest(long seed) {
        Random random = new Random(seed);
        List<MemoryUse> uses =
                List.of(MemoryUse.PUSH, MemoryUse.BITSWAP_SEND, MemoryUse.DOWNLOAD, MemoryUse.EXPORT, MemoryUse.UPLOAD);
        List<CompletableFuture<Reservation>> open = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            if (open.isEmpty() || random.nextInt(3) > 0) {
                open.add(reserve(
                        uses.get(random.nextInt(uses.size())), "user " + random.nextInt(5), 1 + random.nextInt(4)));
            } else {
                Reservations.release(open.remove(random.nextInt(open.size())));
            }
            assertThat(total("pinion_memory_reserved_bytes")).isLessThanOrEqualTo(128 * MIB);
        }
        while (!open.isEmpty()) {
            CompletableFuture<Reservation> granted =
                    open.stream().filter(CompletableFuture::isDone).findFirst().orElseThrow();
            open.remove(granted);
            granted.join().close();
        }
        assertThat(total("pinion_memory_reserved_bytes") + total("pinion_memory_waiting"))
                .isZero();
    }
}
