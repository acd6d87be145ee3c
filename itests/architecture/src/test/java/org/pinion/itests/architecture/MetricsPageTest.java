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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.GeneratedSection;

/**
 * The table of metrics in the manual, which {@code ./pinion pages} writes. It is read from the sources, because no peer shows all
 * series: some belong to one consensus or datastore, and others appear with their first event.
 */
class MetricsPageTest {
    private static final String QUOTED_NAME = "\"((?:pinion|ipfscluster)_\\w*[a-z0-9])\"";
    private static final Pattern NAME = Pattern.compile(QUOTED_NAME);
    private static final Pattern DECLARATION =
            Pattern.compile("(gauge|counter|histogram)\\(\\s*" + QUOTED_NAME + ",\\s*\"([^\"]+)\"\\s*[,)]");

    @Test
    void theTableHasEverySeriesWithItsHelp() throws IOException {
        Set<List<String>> rows =
                new TreeSet<>(Comparator.comparing(row -> row.get(0).replace("`", "")));
        for (Path file : Bundles.mainSources()) {
            String source = Files.readString(file);
            List<MatchResult> declared = DECLARATION.matcher(source).results().toList();
            assertThat(NAME.matcher(source).results().map(name -> name.group(1)))
                    .as("%s must declare each series with one literal for its name and one for its help", file)
                    .isSubsetOf(declared.stream().map(series -> series.group(2)).toList());
            declared.forEach(series -> rows.add(row(series.group(1), series.group(2), series.group(3))));
        }
        new GeneratedSection("reference/metrics.md", "metrics")
                .table(List.of("series", "type", "meaning"), List.copyOf(rows))
                .verify();
    }

    /** The counters of IPFS Cluster have no suffix. */
    private static List<String> row(String type, String name, String help) {
        String suffix = type.equals("counter") && name.startsWith("pinion_") ? "_total" : "";
        return List.of("`" + name + suffix + "`", type, help);
    }
}
