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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;

/** A list that is read ahead is the same list. */
class ReadAheadTest {
    private static final int PORTION = ReadAhead.PORTION;

    private final Semaphore places = new Semaphore(1);

    /** Counts up, then ends or fails; holds its reader to the contract of a cursor. */
    private static final class Numbers implements Cursor<Integer> {
        private final int count;
        private final boolean fails;
        private final Set<Thread> readers = new HashSet<>();
        private int read;
        private boolean closed;

        Numbers(int count, boolean fails) {
            this.count = count;
            this.fails = fails;
        }

        @Override
        public Integer next() {
            assertThat(closed || read > count).as("read after its end").isFalse();
            readers.add(Thread.currentThread());
            if (read++ < count) {
                return read - 1;
            }
            if (fails) {
                throw new ClusterException(ErrorCode.STORAGE, "bad sector");
            }
            return null;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PORTION - 1, PORTION, PORTION + 1, 2 * PORTION, 20 * PORTION + 7})
    void allValuesComeInOrderAndOnlyLongListsTakeAThread(int count) {
        Numbers source = new Numbers(count, false);
        try (Cursor<Integer> list = new ReadAhead<>(source, new TestExecutors(), places)) {
            expect(list, count);
            assertThat(list.next()).isNull();
        }
        assertThat(source.readers).hasSize(count < PORTION ? 1 : 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, PORTION, 3 * PORTION + 7})
    void aFailureComesAfterAllThatWasReadBeforeIt(int count) {
        try (Cursor<Integer> list = new ReadAhead<>(new Numbers(count, true), new TestExecutors(), places)) {
            expect(list, count);
            assertThatThrownBy(list::next).hasMessage("bad sector");
        }
    }

    @Test
    void aClientThatLeavesEndsTheReadingAndItsThread() {
        Numbers source = new Numbers(Integer.MAX_VALUE, false);
        try (Cursor<Integer> list = new ReadAhead<>(source, new TestExecutors(), places)) {
            expect(list, PORTION + 1);
        }
        assertThat(source.closed).isTrue();
        assertThat(places.availablePermits()).isOne();
        assertThat(source.read).isLessThanOrEqualTo(3 * PORTION);
        assertThat(source.readers).filteredOn(Thread::isAlive).containsExactly(Thread.currentThread());
    }

    @Test
    void withoutAPlaceNothingIsReadAhead() {
        places.drainPermits();
        Numbers source = new Numbers(Integer.MAX_VALUE, false);
        try (Cursor<Integer> list = new ReadAhead<>(source, new TestExecutors(), places)) {
            expect(list, 3 * PORTION);
        }
        assertThat(source.read).isEqualTo(3 * PORTION);
        assertThat(places.availablePermits()).isZero();
    }

    private static void expect(Cursor<Integer> list, int count) {
        for (int number = 0; number < count; number++) {
            assertThat(list.next()).isEqualTo(number);
        }
    }
}
