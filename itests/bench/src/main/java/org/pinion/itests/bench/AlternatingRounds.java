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
package org.pinion.itests.bench;

import static org.pinion.itests.bench.SideBySide.number;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.bench.SideBySide.Work;

/**
 * Measures the sides of a comparison in turns, reverses their order in each round, and prints the medians. A row has at least one round,
 * and further ones while they fit into its share of the time. For one thread.
 */
final class AlternatingRounds {
    private static final int MAX_ROUNDS = Integer.getInteger("compare.rounds", 5);

    /** The rest of each minute is for stopping the peers and deleting their files. */
    private static final Duration BUDGET = Duration.ofSeconds(57L * Integer.getInteger("compare.minutes", 10));

    /** Short rounds vary most, so they are repeated even when the run is late. */
    private static final int MIN_ROW_SECONDS = 15;

    private static final String FORMAT = "| %-46s | %-9s | %-6s | %9s | %7s | %7s | %10s | %9s | %10s | %6s | %13s |";

    /** What is compared. */
    enum Side {
        REFERENCE,
        OTHER,
        THIS
    }

    /** One round of one side. */
    interface Turn {
        List<Figure> measure(Side side) throws Exception;
    }

    /** Work for one side that is not measured. */
    interface Preparation {
        void run(Side side) throws Exception;
    }

    /** One result of a turn. */
    record Figure(String work, String unit, double value) {}

    private final long began = System.nanoTime();
    private final List<Side> sides;
    private final Set<CompareRow> rows;
    private final List<String> failures = new ArrayList<>();

    AlternatingRounds(List<Side> sides, Set<CompareRow> rows) {
        this.sides = sides;
        this.rows = rows;
    }

    static void printHeading() {
        String names = String.format(
                FORMAT,
                "work",
                "IPFS node",
                "unit",
                "reference",
                "other",
                "this",
                "other:ref.",
                "this:ref.",
                "this:other",
                "rounds",
                "spread, %");
        System.out.println(names);
        System.out.println(names.replaceAll("[^|]", "-"));
    }

    /** Measures and prints a row if it was selected. A side that fails is left out of it. */
    void run(CompareRow row, String node, Turn turn) {
        run(row, node, side -> {}, turn);
    }

    /** The same after a warm-up of each side. */
    void run(CompareRow row, String node, Preparation warmUp, Turn turn) {
        if (!rows.contains(row)) {
            return;
        }
        List<Side> order = new ArrayList<>(sides);
        order.removeIf(side -> !attempt("warming up " + row + ", " + side, () -> warmUp.run(side)));
        Map<Work, Map<Side, List<Double>>> figures = new LinkedHashMap<>();
        double end = Math.max(endOf(row), elapsedSeconds() + MIN_ROW_SECONDS);
        int rounds = 0;
        double seconds;
        do {
            seconds = Bench.seconds(() ->
                    order.removeIf(side -> !attempt(row + ", " + side, () -> add(figures, side, turn.measure(side)))));
            Collections.reverse(order);
            rounds++;
        } while (rounds < MAX_ROUNDS && elapsedSeconds() + seconds < end);
        for (Map.Entry<Work, Map<Side, List<Double>>> work : figures.entrySet()) {
            work.getValue().keySet().retainAll(order);
            print(work.getKey(), node, work.getValue(), rounds);
        }
    }

    private void add(Map<Work, Map<Side, List<Double>>> figures, Side side, List<Figure> measured) {
        for (Figure figure : measured) {
            figures.computeIfAbsent(new Work(figure.work(), figure.unit()), first -> new LinkedHashMap<>())
                    .computeIfAbsent(side, first -> new ArrayList<>())
                    .add(figure.value());
            System.err.printf(
                    Locale.ROOT,
                    "[%.0f s] %s, %s: %.2f %s%n",
                    elapsedSeconds(),
                    figure.work(),
                    side,
                    figure.value(),
                    figure.unit());
        }
    }

    /** Reports a failure and returns false, so that it does not cost the rest of a long run. */
    boolean attempt(String what, Bench.Work work) {
        try {
            work.run();
            return true;
        } catch (Exception | AssertionError failed) {
            failures.add(what);
            System.err.println(what + " failed: " + failed);
            return false;
        }
    }

    /** Prints the duration, and fails if an attempt has. */
    void finish() {
        System.out.printf(
                Locale.ROOT,
                "%nMeasured in %.0f s. Above 1, the first of a ratio is better. The reference always uses Kubo.%n",
                elapsedSeconds());
        if (!failures.isEmpty()) {
            throw new IllegalStateException("these measurements failed, for the reasons above: " + failures);
        }
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - began) / 1e9;
    }

    private double endOf(CompareRow row) {
        double upToRow = rows.stream()
                .filter(one -> one.compareTo(row) <= 0)
                .mapToInt(CompareRow::weight)
                .sum();
        return BUDGET.toSeconds()
                * upToRow
                / rows.stream().mapToInt(CompareRow::weight).sum();
    }

    private static void print(Work work, String node, Map<Side, List<Double>> figures, int rounds) {
        List<Double> none = List.of(Double.NaN);
        double reference = Bench.median(figures.getOrDefault(Side.REFERENCE, none));
        double other = Bench.median(figures.getOrDefault(Side.OTHER, none));
        double own = Bench.median(figures.getOrDefault(Side.THIS, none));
        System.out.println(String.format(
                FORMAT,
                work.name(),
                node,
                work.unit(),
                number(reference),
                number(other),
                number(own),
                number(work.ratio(other, reference)),
                number(work.ratio(own, reference)),
                number(work.ratio(own, other)),
                rounds,
                Stream.of(Side.values())
                        .map(side -> figures.getOrDefault(side, none))
                        .map(AlternatingRounds::spread)
                        .collect(Collectors.joining("; "))));
    }

    /** The range of the rounds in percent of their median. */
    private static String spread(List<Double> values) {
        return values.size() < 2
                ? "-"
                : Long.toString(
                        Math.round(100 * (Collections.max(values) - Collections.min(values)) / Bench.median(values)));
    }
}
