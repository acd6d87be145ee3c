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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.bench.S3Rows.Result;

/** The tables of {@link S3Bench}, with a column for each store. */
final class S3Report {
    private static final Result MISSING = new Result(Double.NaN, Double.NaN);

    private final Map<String, Map<String, Result>> stores = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    void add(String store, String note, Map<String, Result> rows) {
        stores.put(store, rows);
        notes.add("- " + store + " " + note + ".");
    }

    void print(Table table) {
        List<String> rows = stores.values().stream()
                .flatMap(results -> results.keySet().stream())
                .distinct()
                .toList();
        table.section(notes);
        table.section(lines(
                "requests a second, or seconds",
                stores.keySet(),
                rows,
                row -> store -> row.contains(S3Rows.MEGABYTES + " MB") && !row.contains("client")
                        ? seconds(store, row)
                        : 1 / seconds(store, row)));
        table.section(lines(
                "CPU of all nodes for a request, ms",
                stores.keySet(),
                rows,
                row -> store -> 1e3 * result(store, row).cpuSeconds()));
        printGoals(table);
        for (Map.Entry<String, String> pair :
                List.of(Map.entry(S3Bench.PINION, S3Bench.OTHER), Map.entry(S3Bench.RAFT, S3Bench.OTHER_RAFT))) {
            if (stores.containsKey(pair.getKey()) && stores.containsKey(pair.getValue())) {
                table.section(lines(
                        "times as fast as " + pair.getValue(),
                        List.of(pair.getKey()),
                        rows,
                        row -> store -> seconds(pair.getValue(), row) / seconds(store, row)));
            }
        }
    }

    private void printGoals(Table table) {
        Map<String, ToDoubleFunction<String>> ratios = new LinkedHashMap<>();
        for (String row : List.of(
                S3Rows.row("PUTs", "4kB", 32),
                S3Rows.row("PUTs", "4kB", 1),
                S3Rows.row("GETs", "4kB", 32),
                S3Rows.row("DELETEs", "4kB", 32),
                S3Rows.PAGES,
                S3Rows.EMPTIED)) {
            double fastest = Math.min(seconds(S3Bench.MINIO, row), seconds(S3Bench.SEAWEEDFS, row));
            ratios.put(row + ", against the faster of MinIO and SeaweedFS", store -> fastest / seconds(store, row));
        }
        String megabyte = S3Rows.row("PUTs", "1MB", 16);
        ratios.put(
                megabyte + ", against SeaweedFS",
                store -> seconds(S3Bench.SEAWEEDFS, megabyte) / seconds(store, megabyte));
        ratios.put(
                S3Rows.PARTS + ", against its single PUT",
                store -> seconds(store, S3Rows.LARGE_PUT) / seconds(store, S3Rows.PARTS));
        List<String> ours = Stream.of(S3Bench.PINION, S3Bench.RAFT, S3Bench.OTHER, S3Bench.OTHER_RAFT)
                .filter(stores::containsKey)
                .toList();
        if (!ours.isEmpty()) {
            table.section(lines("times as fast", ours, ratios.keySet(), ratios::get));
        }
    }

    private static List<String> lines(
            String title,
            Collection<String> columns,
            Collection<String> rows,
            Function<String, ToDoubleFunction<String>> cells) {
        List<String> lines = new ArrayList<>();
        lines.add("| " + title + " | " + String.join(" | ", columns) + " |");
        lines.add("|---".repeat(columns.size() + 1) + "|");
        for (String row : rows) {
            lines.add(columns.stream()
                    .mapToDouble(cells.apply(row))
                    .mapToObj(S3Report::format)
                    .collect(Collectors.joining(" | ", "| " + row + " | ", " |")));
        }
        return lines;
    }

    private static String format(double figure) {
        return Double.isNaN(figure) ? "–" : String.format(Locale.ROOT, figure >= 20 ? "%,.0f" : "%.2f", figure);
    }

    private double seconds(String store, String row) {
        return result(store, row).seconds();
    }

    private Result result(String store, String row) {
        return stores.getOrDefault(store, Map.of()).getOrDefault(row, MISSING);
    }
}
