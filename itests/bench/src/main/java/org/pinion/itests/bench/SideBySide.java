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

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A table with the reference's figure and Pinion's in each row. A figure that is added several times counts with its median. */
final class SideBySide {
    private static final String FORMAT = "| %-58s | %-6s | %9s | %9s | %6s | %9s | %9s | %9s | %9s |";

    /** The columns that are measured. */
    enum Column {
        REFERENCE,
        PINION,
        REFERENCE_CPU,
        PINION_CPU,
        LIMIT
    }

    /**
     * What a row measures.
     *
     * @param unit a rate if it has {@code /s}; for all others less is better
     */
    record Work(String name, String unit) {
        /** How many times better a figure is than another. */
        double ratio(double figure, double other) {
            return unit.contains("/s") ? figure / other : other / figure;
        }
    }

    private final Map<Work, Map<Column, List<Double>>> figures = new LinkedHashMap<>();

    void add(Work work, Column column, double figure) {
        figures.computeIfAbsent(work, first -> new EnumMap<>(Column.class))
                .computeIfAbsent(column, first -> new ArrayList<>())
                .add(figure);
        System.err.println(work.name() + ", " + column + ": " + number(figure));
    }

    static List<String> heading() {
        String names = String.format(
                FORMAT, "work", "unit", "reference", "Pinion", "ratio", "ref. CPU", "Pin. CPU", "limit", "of limit");
        return List.of(names, names.replaceAll("[^|]", "-"));
    }

    List<String> rows() {
        return figures.keySet().stream().map(this::row).toList();
    }

    private String row(Work work) {
        double pinion = median(work, Column.PINION);
        double reference = median(work, Column.REFERENCE);
        double limit = median(work, Column.LIMIT);
        double share = work.ratio(pinion, limit);
        return String.format(
                FORMAT,
                work.name(),
                work.unit(),
                number(reference),
                number(pinion),
                number(work.ratio(pinion, reference)),
                number(median(work, Column.REFERENCE_CPU)),
                number(median(work, Column.PINION_CPU)),
                number(limit),
                Double.isNaN(share) ? "" : Math.round(100 * share) + "%");
    }

    private double median(Work work, Column column) {
        return Bench.median(figures.getOrDefault(work, Map.of()).getOrDefault(column, List.of(Double.NaN)));
    }

    static String number(double value) {
        return Double.isNaN(value) ? "" : String.format(Locale.ROOT, value >= 100 ? "%,.0f" : "%.2f", value);
    }
}
