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

import java.nio.file.Path;
import java.util.List;

/** {@code ./pinion bench scale [PART...]}: whether work grows with the size or the uptime of a cluster. See {@link ScaleOptions}. */
final class ScaleBench {
    private static final List<String> PARTS =
            List.of("growth", "large", "catalogue", "moves", "history", "objects", "soak");

    private ScaleBench() {}

    static void run(Path temporary, List<String> wanted) throws Exception {
        if (!PARTS.containsAll(wanted)) {
            throw new IllegalArgumentException("unknown part in " + wanted + "; the parts of scale are " + PARTS);
        }
        Path kept = ScaleOptions.FOLDER.orElse(temporary);
        for (String part : wanted.isEmpty() ? PARTS : wanted) {
            Table table = new Table();
            switch (part) {
                case "growth" -> new GrowthBench(kept, table).run();
                case "large" -> new LargePeerBench(kept, table).runWithPins();
                case "catalogue" -> new LargePeerBench(kept, table).runWithCatalogue();
                case "moves" -> new MoveCostBench(temporary.resolve("moves"), table).run();
                case "history" -> new HistoryBench(temporary.resolve("history"), table).run();
                case "objects" -> new ObjectsBench(temporary.resolve("objects"), table).run();
                default -> new SoakBench(temporary.resolve("soak"), table).run();
            }
            table.print(System.out);
        }
    }
}
