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

import java.util.ArrayList;
import java.util.List;

/** The writes of a random run, and what a read may return after them. An object's content is a number, and 0 stands for a deletion. */
final class KeyHistory {
    private final List<Write> writes = new ArrayList<>();
    private long ticks;

    /** One that has not been acknowledged may take effect at any later time. */
    final class Write {
        final String key;
        final int number;
        private final long began = tick();
        private long acknowledged = Long.MAX_VALUE;

        private Write(String key, int number) {
            this.key = key;
            this.number = number;
        }

        void acknowledge() {
            acknowledged = tick();
        }

        @Override
        public String toString() {
            return number == 0 ? "delete " + key : "put " + key + " = " + number;
        }
    }

    /** A time that is later than all before. */
    long tick() {
        return ++ticks;
    }

    Write begin(String key, boolean isDeletion) {
        Write write = new Write(key, isDeletion ? 0 : writes.size() + 1);
        writes.add(write);
        return write;
    }

    /** A read may return a write unless another one began after that was acknowledged, and was itself acknowledged before the read began. */
    List<Integer> possible(String key, long readBegan) {
        List<Write> ofKey =
                writes.stream().filter(write -> write.key.equals(key)).toList();
        long latest = ofKey.stream()
                .filter(write -> write.acknowledged < readBegan)
                .mapToLong(write -> write.began)
                .max()
                .orElse(0);
        List<Integer> possible = new ArrayList<>(latest == 0 ? List.of(0) : List.of());
        ofKey.stream().filter(write -> write.acknowledged > latest).forEach(write -> possible.add(write.number));
        return possible;
    }
}
