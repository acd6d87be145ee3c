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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Figures of one kind of peer that are measured several times, as a machine's speed drifts; each counts with its median. */
final class Samples {
    private final String who;
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    Samples(String who) {
        this.who = who;
    }

    void add(String what, double figure) {
        figures.computeIfAbsent(what, first -> new ArrayList<>()).add(figure);
    }

    void print(Table table, String unit) {
        figures.keySet().forEach(what -> table.row(what + ", " + who, unit, median(what)));
    }

    /** Each figure as times that of the other kind. */
    void printOver(Table table, Samples other) {
        figures.keySet()
                .forEach(what ->
                        table.row(what + ", " + who + " : " + other.who, "times", median(what) / other.median(what)));
    }

    private double median(String what) {
        return Bench.median(figures.getOrDefault(what, List.of(Double.NaN)));
    }
}
