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
package org.pinion.itests.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Runs many seeds of a simulation, by default {@link RandomRun}, and reports every one that fails. */
public final class SeedRange {
    private static final int PROGRESS_INTERVAL = 100;

    private SeedRange() {}

    /** Fails with one line for each failing seed, followed by the steps of the first. */
    static void check(LongStream seeds) {
        check(seeds, RandomRun::run);
    }

    /** The same for a simulation whose failure has a summary in its first line. */
    public static void check(LongStream seeds, LongConsumer simulation) {
        List<AssertionError> failures = seeds.mapToObj(seed -> failureOf(seed, simulation))
                .flatMap(Optional::stream)
                .toList();
        if (!failures.isEmpty()) {
            AssertionError first = failures.get(0);
            String lines = failures.stream().map(SeedRange::summary).collect(Collectors.joining("\n"));
            throw new AssertionError(lines + "\n\n" + first.getMessage(), first.getCause());
        }
    }

    /** Takes the first seed and the number of seeds, and prints each failure at once. The exit status is 1 if there was any. */
    public static void main(String[] arguments) {
        long first = Long.parseLong(arguments[0]);
        long count = Long.parseLong(arguments[1]);
        long failed = 0;
        for (long done = 1; done <= count; done++) {
            Optional<AssertionError> failure = failureOf(first + done - 1, RandomRun::run);
            if (failure.isPresent()) {
                failed++;
                System.out.println("FAILED " + summary(failure.get()));
            }
            if (done % PROGRESS_INTERVAL == 0 || done == count) {
                Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
                System.out.println(
                        done + " of " + count + " seeds, " + failed + " failed, " + cpu.toSeconds() + " s of CPU time");
            }
        }
        System.exit(failed == 0 ? 0 : 1);
    }

    private static Optional<AssertionError> failureOf(long seed, LongConsumer simulation) {
        try {
            simulation.accept(seed);
            return Optional.empty();
        } catch (AssertionError failure) {
            return Optional.of(failure);
        }
    }

    private static String summary(AssertionError failure) {
        return failure.getMessage().lines().findFirst().orElseThrow();
    }
}
